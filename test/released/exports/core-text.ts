export {
  type ConnectionDiagnosis,
  type Diagnosed,
  type ErrorDiagnosis,
  legacyText,
  type NoVoteDiagnosis,
  type ObstacleDiagnosis,
  oneLine,
  pemOfFile,
  textOfFile,
} from '@synod/core/text';

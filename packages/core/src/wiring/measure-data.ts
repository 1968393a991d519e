/** Local message that asks a replica to update its gauge `synod:dataBytes`. */
export interface MeasureData {
  readonly kind: 'synod:measureData';
}

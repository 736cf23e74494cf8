// The build writes catalog.js.
declare const catalog: Catalog;
export default catalog;

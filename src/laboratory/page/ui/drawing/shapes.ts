// Everything that is drawn as a shape: servers, messages, marks.
export * from "./marks";
export * from "./message-shape";
export * from "./server-shape";

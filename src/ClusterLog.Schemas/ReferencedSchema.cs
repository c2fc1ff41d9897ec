namespace ClusterLog.Schemas;

/// <summary>
/// A registered schema that another one uses, directly or not. A list of these has each name once, and each schema
/// after those that it uses.
/// </summary>
/// <param name="Name">An Avro type's full name, a Protobuf import path or a JSON Schema <c>$ref</c>.</param>
internal sealed record ReferencedSchema(string Name, string Text);

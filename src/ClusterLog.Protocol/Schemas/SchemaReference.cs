using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Schemas;

/// <summary>A registered schema that another schema uses.</summary>
/// <param name="Name">An Avro type's full name, a Protobuf import path or a JSON Schema <c>$ref</c>.</param>
/// <param name="Subject">The subject that holds it.</param>
/// <param name="Version">Its version. -1 stands for the latest at the time of registration.</param>
[WireRecord]
public sealed partial record SchemaReference(string Name, string Subject, int Version);

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>A linked file.</summary>
internal sealed class ProtoFile(string name, string package, bool isBuiltIn)
{
    public string Name { get; } = name;

    public string Package { get; } = package;

    public bool IsBuiltIn { get; } = isBuiltIn;

    public List<string> Imports { get; } = [];

    /// <summary>The files whose names an importer may use: this one and its public imports, directly or not.</summary>
    public HashSet<string> Exports { get; } = [name];

    /// <summary>The top-level messages, in declaration order.</summary>
    public List<MessageType> Messages { get; } = [];

    /// <summary>All messages, enums and extensions by full name.</summary>
    public Dictionary<string, object> Definitions { get; } = [];
}

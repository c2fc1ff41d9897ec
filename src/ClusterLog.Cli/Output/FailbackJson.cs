using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Cli.Output;

/// <summary>`link failback`.</summary>
internal sealed record FailbackJson(
    string Link, IReadOnlyList<SavedTopicJson> Topics, string? SchemasFile, string? DefinitionsFile);

/// <summary>A topic that a failback has deleted. It has no file if the new primary has all of its records.</summary>
internal sealed record SavedTopicJson(
    string Topic, long Records, string? File, string? ReviewFile, string? ReviewReason);

/// <summary>A schema version that only the old site had.</summary>
internal sealed record SavedSchemaJson(
    string Subject,
    int Version,
    int Id,
    Guid Guid,
    string Format,
    IReadOnlyList<SchemaReference> References,
    string Metadata,
    string Schema);

/// <summary>`topic demote`.</summary>
internal sealed record TopicsDemotedJson(IReadOnlyList<string> Topics, bool IsDemoted);

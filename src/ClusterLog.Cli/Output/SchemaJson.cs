using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Output;

/// <summary>A version of a subject, without its schema.</summary>
internal sealed record SchemaVersionJson(string Subject, int Version, int Id, string Format, bool IsDeleted)
{
    public static SchemaVersionJson From(SubjectVersion one) =>
        new(one.Subject, one.Version, one.Id, SchemaWords.Of(one.Schema.Format), one.IsDeleted);
}

/// <summary>`schema list` and `schema versions`.</summary>
internal sealed record SchemaListJson(IReadOnlyList<SchemaVersionJson> Schemas);

/// <summary>`schema describe` and `schema get`.</summary>
internal sealed record SchemaJson(
    string Subject,
    int Version,
    int Id,
    Guid Guid,
    string Format,
    bool IsDeleted,
    IReadOnlyList<SchemaReference> References,
    string Schema)
{
    public static SchemaJson From(SubjectVersion one) => new(
        one.Subject,
        one.Version,
        one.Id,
        one.Guid,
        SchemaWords.Of(one.Schema.Format),
        one.IsDeleted,
        one.Schema.References,
        one.Schema.Text);
}

/// <summary>`schema check`.</summary>
internal sealed record SchemaCheckJson(
    string Subject, bool IsCompatible, bool IsNewSubject, string Compatibility, IReadOnlyList<string> Reasons);

/// <summary>`schema diff`.</summary>
internal sealed record SchemaDiffJson(string Subject, int From, int To, IReadOnlyList<string> Lines);

/// <summary>`schema config`.</summary>
internal sealed record SchemaConfigJson(string? Subject, string Compatibility, bool Normalize);

/// <summary>`schema mode`.</summary>
internal sealed record SchemaModeJson(string? Subject, string Mode);

/// <summary>`schema delete`.</summary>
internal sealed record SchemaDeletedJson(string Subject, IReadOnlyList<int> Versions, bool IsPermanent);

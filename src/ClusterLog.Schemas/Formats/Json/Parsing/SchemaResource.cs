namespace ClusterLog.Schemas.Formats.Json.Parsing;

/// <summary>A document, or a subschema with a URI of its own. Fragments of references are relative to it.</summary>
internal sealed class SchemaResource(Uri uri, Draft draft, SchemaLocation root, SchemaResource? parent)
{
    /// <summary>The name under which <c>$recursiveAnchor</c> is a dynamic anchor.</summary>
    public const string RecursiveAnchor = "";

    public Uri Uri => uri;

    public Draft Draft => draft;

    public SchemaLocation Root => root;

    /// <summary>All resources of the same document, by URI.</summary>
    public Dictionary<string, SchemaResource> Siblings { get; } = parent?.Siblings ?? [];

    public Dictionary<string, SchemaLocation> Anchors { get; } = [];

    public Dictionary<string, SchemaLocation> DynamicAnchors { get; } = [];
}

using System.Text.Json;
using ClusterLog.Schemas.Formats.Json.Model;

namespace ClusterLog.Schemas.Formats.Json.Parsing;

/// <summary>
/// Finds the target of a <c>$ref</c> in the same document, the registered references or the standard meta-schemas.
/// URIs are only compared, and each parse has its own resolver.
/// </summary>
internal sealed class ReferenceResolver
{
    private static readonly Uri DefaultBase = new("schema://registry/");

    private readonly Dictionary<string, SchemaResource> _byName = [];
    private readonly Dictionary<string, SchemaResource> _byUri = [];
    private int _subschemas;
    private int _resources;

    public ReferenceResolver(JsonElement schema, IReadOnlyList<ReferencedSchema> references)
    {
        foreach (var reference in references)
        {
            var document = JsonText.ParseSchema(reference.Text, $"The reference {JsonText.Quote(reference.Name)}");
            var name = SplitFragment(reference.Name).Address;
            _byName.TryAdd(name, AddDocument(document, name).Resource);
        }

        Root = AddDocument(schema, "");
        foreach (var (name, resource) in _byName)
        {
            // A relative name also stands for the URI that the same text has in the schema.
            _byUri.TryAdd(Combine(Root.Resource.Uri, name, Root).AbsoluteUri, resource);
        }
    }

    public SchemaLocation Root { get; }

    /// <summary>Returns the target of a reference keyword, and the fragment that selected it.</summary>
    public (SchemaLocation Target, string Fragment) Resolve(SchemaLocation keyword)
    {
        var text = keyword.Kind == JsonValueKind.String
            ? keyword.Value.GetString()!
            : throw keyword.Error("expected a string");
        var (address, fragment) = SplitFragment(text);
        var resource = (address.Length == 0 ? keyword.Resource : FindResource(address, keyword))
            ?? throw keyword.Error(
                $"{JsonText.Quote(address)} is not among the schema's references. Schemas are never downloaded: "
                + "register it and add a reference with that name");
        var target = fragment is "" or ['/', ..]
            ? FollowPointer(resource.Root, fragment)
            : resource.Anchors.GetValueOrDefault(fragment);
        return (target ?? throw keyword.Error($"{JsonText.Quote(text)} does not exist"), fragment);
    }

    private static (string Address, string Fragment) SplitFragment(string uri) =>
        uri.Split('#', 2) is [var address, var fragment] ? (address, Uri.UnescapeDataString(fragment)) : (uri, "");

    private static Uri Combine(Uri baseUri, string address, SchemaLocation location)
    {
        if (baseUri.OriginalString.Length + address.Length > JsonSchemaLimits.UriLengthMax)
        {
            throw location.Error($"a URI is longer than {JsonSchemaLimits.UriLengthMax} characters");
        }

        // Names such as "com.example:order:1" are not URIs, but must still match themselves.
        return Uri.TryCreate(baseUri, address, out var uri) && uri.IsAbsoluteUri
            ? uri
            : new Uri(DefaultBase, Uri.EscapeDataString(address));
    }

    private static SchemaLocation? FollowPointer(SchemaLocation root, string pointer)
    {
        var location = root;
        foreach (var segment in pointer.Split('/').Skip(1))
        {
            var key = segment.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal);
            location = location?[key];
        }

        return location;
    }

    private static SchemaLocation[] SubschemasOf(SchemaLocation keyword) => keyword.Name switch
    {
        "definitions" or "$defs" or "properties" or "patternProperties" or "dependencies" or "dependentSchemas"
            or "allOf" or "anyOf" or "oneOf" or "prefixItems" => keyword.Children,
        "items" when keyword.Kind == JsonValueKind.Array => keyword.Children,
        "items" or "additionalItems" or "unevaluatedItems" or "contains" or "additionalProperties"
            or "unevaluatedProperties" or "propertyNames" or "not" or "if" or "then" or "else"
            or "contentSchema" => [keyword],
        _ => [],
    };

    private static void AddAnchors(SchemaLocation schema, string idFragment)
    {
        var resource = schema.Resource;
        if ((resource.Draft <= Draft.V7 ? idFragment : schema.Text("$anchor")) is { Length: > 0 } anchor)
        {
            resource.Anchors.TryAdd(anchor, schema);
        }

        if (resource.Draft == Draft.V2020 && schema.Text("$dynamicAnchor") is { Length: > 0 } dynamicAnchor)
        {
            resource.Anchors.TryAdd(dynamicAnchor, schema);
            resource.DynamicAnchors.TryAdd(dynamicAnchor, schema);
        }

        if (resource.Draft == Draft.V2019 && resource.Root == schema
            && schema["$recursiveAnchor"] is { Kind: JsonValueKind.True })
        {
            resource.DynamicAnchors.Add(SchemaResource.RecursiveAnchor, schema);
        }
    }

    private SchemaResource? FindResource(string address, SchemaLocation keyword)
    {
        var uri = Combine(keyword.Resource.Uri, address, keyword).AbsoluteUri;
        var resource = keyword.Resource.Siblings.GetValueOrDefault(uri)
            ?? _byName.GetValueOrDefault(address)
            ?? _byUri.GetValueOrDefault(uri)
            ?? _byUri.GetValueOrDefault(Combine(DefaultBase, address, keyword).AbsoluteUri);
        return resource ?? (StandardSchemas.Find(uri) is { } standard ? AddDocument(standard, uri).Resource : null);
    }

    private SchemaLocation AddDocument(JsonElement document, string name)
    {
        var root = new SchemaLocation(document, null, name);
        var uri = Combine(DefaultBase, name, root);
        Index(root, uri, null);
        _byUri[uri.AbsoluteUri] = root.Resource;
        return root;
    }

    /// <summary>Records the identifiers and anchors of a subschema and of all below it.</summary>
    private void Index(SchemaLocation schema, Uri baseUri, SchemaResource? parent)
    {
        if (++_subschemas > JsonSchemaLimits.SubschemasMax)
        {
            throw schema.Error($"there are more than {JsonSchemaLimits.SubschemasMax} subschemas");
        }

        var draft = DeclaredDraft(schema) ?? parent?.Draft ?? Draft.V7;
        var ignoresId = parent is not null && draft <= Draft.V7 && schema["$ref"] is not null;
        var id = ignoresId ? null : schema.Text(draft == Draft.V4 ? "id" : "$id");
        var (address, fragment) = SplitFragment(id ?? "");
        if (parent is null || address.Length > 0)
        {
            if (++_resources > JsonSchemaLimits.ResourcesMax)
            {
                throw schema.Error($"more than {JsonSchemaLimits.ResourcesMax} subschemas have a URI");
            }

            var uri = address.Length > 0 ? Combine(baseUri, address, schema) : baseUri;
            schema.Resource = new(uri, draft, schema, parent);
            schema.Resource.Siblings.TryAdd(uri.AbsoluteUri, schema.Resource);
            _byUri.TryAdd(uri.AbsoluteUri, schema.Resource);
        }

        AddAnchors(schema, fragment);
        foreach (var subschema in schema.Kind == JsonValueKind.Object ? schema.Children.SelectMany(SubschemasOf) : [])
        {
            Index(subschema, schema.Resource.Uri, schema.Resource);
        }
    }

    /// <summary>A custom meta-schema that is among the references passes on its own draft.</summary>
    private Draft? DeclaredDraft(SchemaLocation schema) => schema.Text("$schema") is { } uri
        ? StandardSchemas.FindDraft(uri) ?? _byUri.GetValueOrDefault(uri.TrimEnd('#'))?.Draft
        : null;
}

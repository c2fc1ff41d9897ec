using System.Globalization;
using System.Text.Json.Nodes;
using ClusterLog.Client;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol.Schemas;
using ClusterLog.SchemaRegistry.Wire;
using Microsoft.AspNetCore.Http;

namespace ClusterLog.SchemaRegistry;

/// <summary>One request: its parameters, and a client that is logged in as its caller.</summary>
internal sealed class RegistryCall(RegistryRoute route, string[] path, HttpRequest request)
{
    public required ILocalBroker Broker { get; init; }

    public required ClientLease Lease { get; init; }

    public required ReadOnlyMemory<byte> Body { get; init; }

    public required CancellationToken Aborted { get; init; }

    public SchemaAdmin Schemas => Lease.Client.Admin.Schemas;

    public IQueryCollection Query => request.Query;

    public string Subject => SubjectName.Parse(route.Find(path, "{subject}")!);

    /// <summary>The subject whose configuration or mode the path names; null for the registry's.</summary>
    public string? Scope => SubjectName.ParseScope(route.Find(path, "{subject}"));

    public string SubjectPrefix => SubjectName.ParsePrefix(Text("subjectPrefix") ?? "");

    /// <summary>Null if the route has none.</summary>
    public int? Version => route.Find(path, "{version}") switch
    {
        null => null,
        var text when text.Equals("latest", StringComparison.OrdinalIgnoreCase) => SubjectVersion.Latest,
        var text when ParseNumber(text) is (> 0 or SubjectVersion.Latest) and var number => number,
        var text => throw new RegistryException(
            RegistryError.InvalidVersion,
            $"The specified version '{text}' is not a valid version id. Use 'latest' or 1 to {int.MaxValue}."),
    };

    public int Id => ParseNumber(route.Find(path, "{id}")) ?? throw NotFound("{id}");

    /// <summary>Null if the route has none.</summary>
    public Guid? Guid => route.Find(path, "{guid}") is not { } text ? null
        : System.Guid.TryParse(text, out var guid) ? guid
        : throw NotFound("{guid}");

    public string? Format => Text("format");

    public bool IncludesDeleted => Flag("deleted");

    public DeletedSchemas Deleted => Flag("deletedOnly") ? DeletedSchemas.Only
        : IncludesDeleted ? DeletedSchemas.Include
        : DeletedSchemas.Exclude;

    public int Offset => Math.Max(0, Number("offset") ?? 0);

    /// <summary>Null for no limit.</summary>
    public int? Limit => Number("limit") is >= 0 and var limit ? limit : null;

    /// <summary>Ignores case, because the .NET client sends <c>True</c>.</summary>
    public bool Flag(string name) => "true".Equals(Text(name), StringComparison.OrdinalIgnoreCase);

    public string? Text(string name) => Query[name] is [{ Length: > 0 } value, ..] ? value : null;

    /// <summary>The part of a list that <c>offset</c> and <c>limit</c> select.</summary>
    public JsonArray Page(IEnumerable<JsonNode> items) => [.. items.Skip(Offset).Take(Limit ?? int.MaxValue)];

    private static int? ParseNumber(string? text) =>
        int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : null;

    private int? Number(string name) => Text(name) is not { } text
        ? null
        : ParseNumber(text) ?? throw new RegistryException(400, $"'{name}' must be a whole number.");

    private RegistryException NotFound(string parameter) =>
        new(RegistryError.SchemaNotFound, $"Schema '{route.Find(path, parameter)}' not found.");
}

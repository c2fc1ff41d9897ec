using System.Text.Json.Nodes;

namespace ClusterLog.Amqp.Management;

/// <summary>The answer to a request.</summary>
internal sealed record ManagementReply(int Status, JsonNode? Body = null)
{
    public static ManagementReply Created { get; } = new(201);

    public static ManagementReply NoContent { get; } = new(204);

    /// <summary>The route has answered through <see cref="ManagementCall.TrySendAsync"/>.</summary>
    public static ManagementReply AlreadySent { get; } = new(200);

    public string? Location { get; init; }

    /// <summary>The items of a list, before <see cref="ListQuery"/> filters, sorts and pages them.</summary>
    public IEnumerable<JsonObject>? Items { get; private init; }

    /// <summary>JSON that is encoded while it is sent, instead of <see cref="Body"/>.</summary>
    public (IEnumerable<ReadOnlyMemory<byte>> Pieces, long Length)? Encoded { get; private init; }

    public static ManagementReply Streamed(IEnumerable<ReadOnlyMemory<byte>> pieces, long length) =>
        new(200) { Encoded = (pieces, length) };

    public static ManagementReply Json(JsonNode body) => new(200, body);

    public static ManagementReply List(IEnumerable<JsonObject> items) => new(200) { Items = items };
}

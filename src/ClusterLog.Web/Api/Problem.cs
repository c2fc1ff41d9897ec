using System.Text.Json.Serialization;
using ClusterLog.Client;
using ClusterLog.Gateways;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;
using Microsoft.AspNetCore.WebUtilities;
using static ClusterLog.Protocol.ErrorCode;

namespace ClusterLog.Web.Api;

/// <summary>Problem details (RFC 9457), of a request or of one of its records.</summary>
/// <param name="Code">The name of an <see cref="ErrorCode"/>, or of the HTTP status.</param>
internal sealed record Problem(int Status, string Code, string Detail) : IResult
{
    public const string ContentType = "application/problem+json";

    /// <summary>Bounded and without control characters, whatever the request contained.</summary>
    public string Detail { get; } = PrintableText.ForError(Detail);

    public string Title => ReasonPhrases.GetReasonPhrase(Status);

    public bool IsTransient { get; init; }

    /// <summary>Whether the operation may have taken effect.</summary>
    public bool IsOutcomeUnknown { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? RetryAfterSeconds { get; init; }

    /// <summary>The outcome of each record or receipt of a batch.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IEnumerable<object>? Results { get; init; }

    public static Problem Of(int status, string detail) =>
        new(status, status == 400 ? nameof(InvalidArgument) : ReasonPhrases.GetReasonPhrase(status).Replace(" ", ""), detail);

    /// <summary>Null for an unexpected exception.</summary>
    public static Problem? Of(Exception error) => error switch
    {
        ClusterLogException cluster => Of(cluster),
        BadHttpRequestException { StatusCode: 408 } => Of(408, "The request body arrived too slowly."),
        BadHttpRequestException bad => Of(bad.StatusCode, bad.Message),
        ArgumentException argument => Of(400, InputErrors.MessageOf(argument)),
        _ => null,
    };

    public static Problem Of(ClusterLogException error)
    {
        var status = StatusOf(error);
        return new(status, error.Code.ToString(), error.Message)
        {
            IsTransient = error.IsTransient || status == 429,
            IsOutcomeUnknown = error.IsOutcomeUnknown || error.Code == Internal,
            RetryAfterSeconds = status is 429 or 503 ? Math.Max(1, (int)Math.Ceiling(error.RetryAfter.TotalSeconds)) : null,
        };
    }

    public Task ExecuteAsync(HttpContext httpContext) => ProblemResponses.WriteAsync(httpContext, this);

    // Clients retry 429 and 503 blindly, so an unknown outcome never has these.
    private static int StatusOf(ClusterLogException error) => error.Code switch
    {
        Internal or CorruptBatch => 500,
        _ when error.IsOutcomeUnknown => 504,
        AuthenticationRequired or AuthenticationFailed => 401,
        AccessDenied => 403,
        UnknownTopic or UnknownPartition or UnknownBroker or UnknownGroup or UnknownSubscription or UnknownUser => 404,
        UnknownTenant or UnknownConnection or UnknownLink => 404,
        UnknownSubject or UnknownSchemaVersion or UnknownSchema => 404,
        InvalidSubject or InvalidSchemaVersion => 400,
        InvalidArgument or InvalidTopicName or InvalidPartitionCount or InvalidReplicaCount or KeyRequired or InvalidBatch or MalformedRequest => 400,
        SchemaViolation => 400,
        RecordTooLarge or FrameTooLarge => 413,
        var code when Backpressure.Is(code) => 429,
        ShuttingDown => 503,
        _ => error.IsTransient ? 503 : 409,
    };
}

using System.Text.Json.Nodes;
using ClusterLog.Amqp.Model;
using ClusterLog.Client;
using ClusterLog.Gateways;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;
using Microsoft.AspNetCore.Http;

namespace ClusterLog.Amqp.Management;

/// <summary>An error with the status and the two JSON fields that RabbitMQ answers with.</summary>
internal sealed class ManagementException(int status, string error, string reason) : Exception(reason)
{
    public int Status => status;

    public static ManagementException BadRequest(string reason) => new(400, "bad_request", reason);

    public static ManagementException NotFound() => new(404, "Object Not Found", "Not Found");

    public static ManagementException Unavailable(string reason) => new(503, "service_unavailable", reason);

    /// <summary>Null for an unexpected exception.</summary>
    public static ManagementException? From(Exception failure) => failure switch
    {
        ManagementException known => known,
        AmqpException amqp => From(amqp),
        ClusterLogException { Code: ErrorCode.AuthenticationFailed or ErrorCode.AuthenticationRequired } =>
            new(401, "not_authorized", failure.Message),
        ClusterLogException cluster when Backpressure.Is(cluster.Code) =>
            new(429, "too_many_requests", failure.Message),
        ClusterLogException cluster => From(AmqpException.From(cluster)),
        BadHttpRequestException { StatusCode: 408 } => new(408, "bad_request", "The body arrived too slowly."),
        BadHttpRequestException bad => new(bad.StatusCode, "bad_request", bad.Message),
        OperationCanceledException or ObjectDisposedException or IOException or TimeoutException =>
            Unavailable("The request timed out, or its session ended."),
        _ => null,
    };

    public ManagementReply ToReply() =>
        new(status, new JsonObject
        {
            ["error"] = error,
            ["reason"] = PrintableText.ForError(Message),
        });

    // RabbitMQ answers a missing permission with 401 too, and spells it differently from a failed login.
    private static ManagementException From(AmqpException failure) => failure.Code switch
    {
        ReplyCode.AccessRefused => new(401, "not_authorised", failure.Message),
        ReplyCode.NotFound => new(404, "not_found", failure.Message),
        ReplyCode.ResourceError or ReplyCode.ConnectionForced => Unavailable(failure.Message),
        _ => BadRequest(failure.Message),
    };
}

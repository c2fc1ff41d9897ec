using ClusterLog.Client;
using ClusterLog.Gateways;
using ClusterLog.Protocol;
using Microsoft.AspNetCore.Http;

namespace ClusterLog.SchemaRegistry.Wire;

/// <summary>An error as the REST API reports it.</summary>
/// <param name="code">A <see cref="RegistryError"/>, or an HTTP status.</param>
/// <param name="message">May quote the request.</param>
internal sealed class RegistryException(int code, string message) : Exception(message)
{
    public int Code => code;

    public int Status => code < 1000 ? code : code / 100;

    /// <summary>The methods to list in a 405.</summary>
    public string? Allow { get; init; }

    public TimeSpan RetryAfter { get; private init; }

    /// <summary>Null for an unexpected exception.</summary>
    public static RegistryException? From(Exception failure) => failure switch
    {
        RegistryException known => known,

        // Confluent's exact text.
        ClusterLogException { Code: ErrorCode.AuthenticationRequired } => new(401, "Unauthorized"),
        ClusterLogException cluster => new(CodeOf(cluster), cluster.Message) { RetryAfter = cluster.RetryAfter },
        BadHttpRequestException { StatusCode: 408 } => new(408, "The body arrived too slowly."),
        BadHttpRequestException bad => new(bad.StatusCode, bad.Message),
        OperationCanceledException or ObjectDisposedException or IOException or TimeoutException =>
            new(503, "The request timed out, or its session ended."),
        _ => null,
    };

    private static int CodeOf(ClusterLogException error) => error.Code switch
    {
        ErrorCode.AuthenticationFailed => 401,
        ErrorCode.AccessDenied => RegistryError.AccessDenied,
        ErrorCode.UnknownSubject => RegistryError.SubjectNotFound,
        ErrorCode.UnknownSchemaVersion => RegistryError.VersionNotFound,
        ErrorCode.UnknownSchema => RegistryError.SchemaNotFound,
        ErrorCode.SubjectSoftDeleted => RegistryError.SubjectSoftDeleted,
        ErrorCode.SubjectNotSoftDeleted => RegistryError.SubjectNotSoftDeleted,
        ErrorCode.SchemaVersionSoftDeleted => RegistryError.VersionSoftDeleted,
        ErrorCode.SchemaVersionNotSoftDeleted => RegistryError.VersionNotSoftDeleted,
        ErrorCode.SubjectConfigNotSet => RegistryError.ConfigNotSet,
        ErrorCode.SubjectModeNotSet => RegistryError.ModeNotSet,
        ErrorCode.IncompatibleSchema => RegistryError.IncompatibleSchema,
        ErrorCode.InvalidSchema => RegistryError.InvalidSchema,
        ErrorCode.InvalidSchemaVersion => RegistryError.InvalidVersion,
        ErrorCode.SchemaOperationNotPermitted or ErrorCode.SchemaRegistryFull => RegistryError.OperationNotPermitted,
        ErrorCode.SchemaReferenced => RegistryError.ReferenceExists,
        ErrorCode.InvalidSubject => RegistryError.InvalidSubject,
        var code when Backpressure.Is(code) => 429,

        // A new or upgraded cluster raises its feature level by itself.
        ErrorCode.FeatureLevelTooLow or ErrorCode.UnknownApi => 503,
        _ => error.IsTransient ? 503 : 422,
    };
}

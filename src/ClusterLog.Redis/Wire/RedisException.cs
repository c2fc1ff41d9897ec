using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Redis.Wire;

/// <summary>An error reply. Clients act on the first word of the message, such as <c>ERR</c>.</summary>
internal sealed class RedisException(string message) : Exception(message)
{
    /// <summary>Whether the connection closes after the reply.</summary>
    public bool IsFatal { get; init; }

    public static RedisException Syntax() => new("ERR syntax error");

    public static RedisException Arity(string command) => new($"ERR wrong number of arguments for '{command}' command");

    public static RedisException Subcommand(Arguments arguments) => new(
        $"ERR unknown subcommand or wrong number of arguments for '{arguments.Quote(1)}'. "
        + $"Try {arguments.Quote(0).ToUpperInvariant()} HELP.");

    public static RedisException Protocol(string problem) => new($"ERR Protocol error: {problem}") { IsFatal = true };

    /// <summary>The text of the reply for an expected failure; null for any other exception.</summary>
    public static string? ReplyTo(Exception error) => error switch
    {
        RedisException => error.Message,
        ClusterLogException known => $"{PrefixOf(known.Code)} {known.Message}",
        _ => null,
    };

    private static string PrefixOf(ErrorCode code) => code switch
    {
        ErrorCode.AccessDenied => "NOPERM",
        ErrorCode.AuthenticationRequired => "NOAUTH",
        ErrorCode.AuthenticationFailed => "WRONGPASS",
        ErrorCode.StorageFull or ErrorCode.QueueFull or ErrorCode.TooManyPending => "OOM",
        ErrorCode.ReadOnlyMirror => "READONLY",
        _ => "ERR",
    };
}

using System.Text.Json;
using System.Text.RegularExpressions;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Amqp.Model;

/// <summary>An error that closes a channel or the connection.</summary>
internal sealed partial class AmqpException(ReplyCode code, string message) : Exception(message)
{
    public ReplyCode Code => code;

    public bool ClosesConnection => code is < ReplyCode.AccessRefused or > ReplyCode.PreconditionFailed;

    /// <summary>Starts with the code's name, which clients match.</summary>
    public string ReplyText =>
        $"{JsonNamingPolicy.SnakeCaseUpper.ConvertName(code.ToString())} - {PrintableText.ForError(Message)}";

    /// <summary>Writes the fields of channel.close or connection.close.</summary>
    public void Write(FrameWriter writer, Method cause) => writer.Short((int)code).Text(ReplyText).Long((int)cause);

    public static AmqpException Precondition(string message) => new(ReplyCode.PreconditionFailed, message);

    /// <summary>Transient errors close the connection, because clients recover connections but not channels.</summary>
    public static AmqpException From(ClusterLogException error) => new(
        error.Code switch
        {
            ErrorCode.AccessDenied or ErrorCode.QueueInUse => ReplyCode.AccessRefused,
            ErrorCode.UnknownTopic or ErrorCode.UnknownSubscription => ReplyCode.NotFound,
            ErrorCode.ShuttingDown or ErrorCode.AuthenticationRequired or ErrorCode.AuthenticationFailed => ReplyCode.ConnectionForced,
            _ => error.IsTransient ? ReplyCode.ResourceError : ReplyCode.PreconditionFailed,
        },
        NativeRequestSuffix().Replace(error.Message, ""));

    /// <summary>The native request and address that end a broker's error. An AMQP client used neither.</summary>
    [GeneratedRegex(@" \(\w+, broker [^()]+\)\.$")]
    private static partial Regex NativeRequestSuffix();
}

using System.Text;
using System.Text.Unicode;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Records;

/// <summary>What a dead letter says about an exception.</summary>
/// <param name="Details">The chain of exceptions and their stack traces; empty if they are not wanted.</param>
internal readonly record struct FailureText(string Line, string Details)
{
    private const int ChainLengthMax = 8;
    private const int MessageLengthMax = 400;

    public static FailureText None { get; } = new("", "");

    public static FailureText Of(Exception error, bool hasDetails) =>
        new(LineOf(error), hasDetails ? Describe(error) : "");

    public static string LineOf(Exception error) => $"{error.GetType().Name}: {MessageOf(error)}";

    /// <summary>The exception for logs and traces, or a substitute if asking for its text fails.</summary>
    public static Exception Printable(Exception error) =>
        TryGet(() => error.Message) is null || TryGet(error.ToString) is null
            ? new InvalidOperationException(Describe(error))
            : error;

    public static string MessageOf(Exception error) => TryGet(() => error.Message) ?? "(no message)";

    private static string? TryGet(Func<string?> text)
    {
        try
        {
            return text();
        }
        catch (Exception)
        {
            // An application's exception can override these members, and must not stop the handlers by that.
            return null;
        }
    }

    // All messages come first, so that truncation only costs the outermost frames.
    private static string Describe(Exception error)
    {
        List<string> messages = [];
        List<string?> traces = [];
        for (var one = error; one is not null && messages.Count < ChainLengthMax; one = one.InnerException)
        {
            var message = MessageOf(one);
            messages.Add($"{one.GetType()}: {message[..Math.Min(message.Length, MessageLengthMax)]}");
            traces.Insert(0, TryGet(() => one.StackTrace));
        }

        var text = string.Join("\n ---> ", messages) + "\n"
            + string.Join("\n   --- End of inner exception stack trace ---\n", traces.OfType<string>());
        Span<byte> bytes = stackalloc byte[SettledItem.DetailsBytesMax];
        Utf8.FromUtf16(text, bytes, out _, out var written);
        return Encoding.UTF8.GetString(bytes[..written]);
    }
}

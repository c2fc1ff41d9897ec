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
        new($"{error.GetType().Name}: {error.Message}", hasDetails ? Describe(error) : "");

    // All messages come first, so that truncation only costs the outermost frames.
    private static string Describe(Exception error)
    {
        List<string> messages = [];
        List<string?> traces = [];
        for (var one = error; one is not null && messages.Count < ChainLengthMax; one = one.InnerException)
        {
            messages.Add($"{one.GetType()}: {one.Message[..Math.Min(one.Message.Length, MessageLengthMax)]}");
            traces.Insert(0, one.StackTrace);
        }

        var text = string.Join("\n ---> ", messages) + "\n"
            + string.Join("\n   --- End of inner exception stack trace ---\n", traces.OfType<string>());
        Span<byte> bytes = stackalloc byte[SettledItem.DetailsBytesMax];
        Utf8.FromUtf16(text, bytes, out _, out var written);
        return Encoding.UTF8.GetString(bytes[..written]);
    }
}

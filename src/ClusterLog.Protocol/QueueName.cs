using System.Text;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Protocol;

/// <summary>
/// The user-visible name of a queue. The queue's topic and subscription use a stored name, which is different if the
/// name is not a plain topic name or the virtual host is not <c>/</c>.
/// </summary>
/// <param name="Name">The queue name: any text of 1 to 255 bytes in UTF-8.</param>
/// <param name="VirtualHost">The AMQP virtual host, with the same limit.</param>
public sealed record QueueName(string Name, string VirtualHost = QueueNames.DefaultVirtualHost)
{
    private const int BytesMax = 255;
    private const string QualifierStart = " (vhost ";

    /// <summary>
    /// Converts a queue's user-visible name to its stored name. Also accepts a name that is already a stored name.
    /// </summary>
    /// <param name="name">
    /// The queue name. If no virtual host is given, a valid topic name is treated as a stored name and returned
    /// unchanged, and the form of <see cref="ToString"/>, <c>jobs (vhost shop)</c>, is accepted.
    /// </param>
    /// <param name="virtualHost">The AMQP virtual host, or null if none was specified.</param>
    /// <exception cref="ArgumentException">The name or the virtual host is empty or too long.</exception>
    public static string Resolve(string name, string? virtualHost = null)
    {
        (name, virtualHost) = Split(name, virtualHost);
        return virtualHost is null && TopicName.IsValid(name) ? name : Create(name, virtualHost).ToStoredName();
    }

    /// <summary>
    /// Returns the name of the queue's topic and subscription. Pass this name to the client's methods.
    /// </summary>
    public string ToStoredName() => QueueNames.Of(Name, VirtualHost);

    /// <summary>
    /// Returns the unescaped name, followed by the virtual host if <see cref="Resolve"/> needs it to find the queue.
    /// </summary>
    public override string ToString() => Name + Qualifier();

    /// <exception cref="ArgumentException">The name or the virtual host is empty or too long.</exception>
    internal static QueueName Create(string name, string? virtualHost) =>
        new(Check(name, "name"), Check(virtualHost ?? QueueNames.DefaultVirtualHost, "virtual host"));

    /// <summary>Reads <c>jobs (vhost shop)</c>, unless a virtual host is given separately.</summary>
    internal static (string Name, string? VirtualHost) Split(string text, string? virtualHost) =>
        virtualHost is null
        && text is [.., ')']
        && text.LastIndexOf(QualifierStart, StringComparison.Ordinal) is > 0 and var start
        && text[(start + QualifierStart.Length)..^1] is { Length: > 0 } host
            ? (text[..start], host)
            : (text, virtualHost);

    /// <summary>Whether a queue can have this name and virtual host.</summary>
    internal static bool Fits((string Name, string? VirtualHost) queue) =>
        Fits(queue.Name) && Fits(queue.VirtualHost ?? QueueNames.DefaultVirtualHost);

    internal string Qualifier() =>
        VirtualHost != QueueNames.DefaultVirtualHost
        || (TopicName.IsValid(Name) && ToStoredName() != Name)
        || Split(Name, null).VirtualHost is not null
            ? $"{QualifierStart}{VirtualHost})"
            : string.Empty;

    private static bool Fits(string text) => Encoding.UTF8.GetByteCount(text) is > 0 and <= BytesMax;

    private static string Check(string text, string what) => Fits(text)
        ? text
        : throw new ArgumentException(
            $"A {what} must have 1 to {BytesMax} bytes; found '{PrintableText.Shorten(text)}'.");
}

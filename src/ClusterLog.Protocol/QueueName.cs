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

    /// <summary>
    /// Converts a queue's user-visible name to its stored name. Also accepts a name that is already a stored name.
    /// </summary>
    /// <param name="name">
    /// The queue name. If no virtual host is given, a valid topic name is treated as a stored name and returned
    /// unchanged.
    /// </param>
    /// <param name="virtualHost">The AMQP virtual host, or null if none was specified.</param>
    /// <exception cref="ArgumentException">The name or the virtual host is empty or too long.</exception>
    public static string Resolve(string name, string? virtualHost = null) =>
        virtualHost is null && TopicName.IsValid(name) ? name : Create(name, virtualHost).ToStoredName();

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

    internal string Qualifier() =>
        VirtualHost != QueueNames.DefaultVirtualHost || (TopicName.IsValid(Name) && ToStoredName() != Name)
            ? $" (vhost {VirtualHost})"
            : string.Empty;

    private static string Check(string text, string what) => Encoding.UTF8.GetByteCount(text) is > 0 and <= BytesMax
        ? text
        : throw new ArgumentException(
            $"A {what} must have 1 to {BytesMax} bytes; found '{PrintableText.Shorten(text)}'.");
}

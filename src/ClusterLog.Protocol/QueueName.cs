using System.Text;

namespace ClusterLog.Protocol;

/// <summary>
/// The name that a user gave a queue. Its topic and subscription have a stored name, which differs if the name is not
/// a plain topic name or the virtual host is not <c>/</c>.
/// </summary>
/// <param name="Name">Any text of 1 to 255 bytes in UTF-8.</param>
/// <param name="VirtualHost">The AMQP virtual host, with the same limit.</param>
public sealed record QueueName(string Name, string VirtualHost = QueueNames.DefaultVirtualHost)
{
    private const int BytesMax = 255;

    /// <summary>Returns the stored name for text that is a queue's given name or already a stored name.</summary>
    /// <param name="name">Without a virtual host, a legal topic name is taken as a stored name.</param>
    /// <param name="virtualHost">Null if the user named none.</param>
    /// <exception cref="ArgumentException">The name or the virtual host is empty or too long.</exception>
    public static string Resolve(string name, string? virtualHost = null) =>
        virtualHost is null && TopicName.IsValid(name) ? name : Create(name, virtualHost).ToStoredName();

    /// <summary>The name of the queue's topic and subscription, which the client's methods take.</summary>
    public string ToStoredName() => QueueNames.Of(Name, VirtualHost);

    /// <summary>The name, followed by the virtual host if <see cref="Resolve"/> needs it. Not escaped.</summary>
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
        : throw new ArgumentException($"A {what} must have 1 to {BytesMax} bytes; found '{text}'.");
}

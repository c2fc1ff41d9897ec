using System.Text.RegularExpressions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Gateways;

/// <summary>
/// The names that a client has sent, by the stored names that the cluster's errors use. It holds no other name, so it
/// reveals none. Thread safe.
/// </summary>
internal sealed partial class GivenNames
{
    private const int LengthMax = 256;

    private readonly Lock _gate = new();
    private Dictionary<string, QueueName>? _names;

    /// <param name="stored">The topic or subscription.</param>
    /// <param name="name">What the client calls it.</param>
    /// <param name="scope">The virtual host to show with it, such as the key of a Redis group.</param>
    public void Add(string stored, string name, string scope = QueueNames.DefaultVirtualHost)
    {
        if (stored != name)
        {
            lock (_gate)
            {
                (_names ??= [])[stored] = new(name, scope);
            }
        }
    }

    /// <summary>Call it when no request is running.</summary>
    public void Clear() => _names = null;

    /// <summary>Replaces the stored names in a message with the given ones.</summary>
    public string Show(string message)
    {
        lock (_gate)
        {
            return _names is not { } names ? message : Word().Replace(message, word =>
                names.TryGetValue(word.Value, out var name) ? PrintableText.Shorten($"{name}", LengthMax) : word.Value);
        }
    }

    // A name can end in a dot only where a quote follows. Any other dot ends the sentence.
    [GeneratedRegex("""[\w.-]+(?=['"])|[\w.-]*[\w-]""", RegexOptions.ECMAScript)]
    private static partial Regex Word();
}

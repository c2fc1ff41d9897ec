using System.Text.RegularExpressions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Redis.Sessions;

/// <summary>
/// The keys and groups of a connection's unanswered commands, by their stored names, which the cluster's errors have.
/// It holds only what the client has sent, so it reveals no other name. Thread safe.
/// </summary>
internal sealed partial class GivenNames
{
    private const int LengthMax = 256;

    private readonly Lock _gate = new();
    private Dictionary<string, QueueName>? _names;

    /// <param name="stored">The topic or subscription.</param>
    /// <param name="name">The key, or the group.</param>
    /// <param name="key">The key of a group.</param>
    public void Add(string stored, string name, string key = QueueNames.DefaultVirtualHost)
    {
        if (stored != name)
        {
            lock (_gate)
            {
                (_names ??= [])[stored] = new(name, key);
            }
        }
    }

    /// <summary>Call it when no command is running.</summary>
    public void Clear() => _names = null;

    /// <summary>Replaces the stored names with the form that the CLI takes.</summary>
    public string Show(string message)
    {
        lock (_gate)
        {
            return _names is not { } names ? message : Word().Replace(message, word =>
                names.TryGetValue(word.Value, out var name) ? PrintableText.Shorten($"{name}", LengthMax) : word.Value);
        }
    }

    [GeneratedRegex(@"[\w.-]*[\w-]", RegexOptions.ECMAScript)]
    private static partial Regex Word();
}

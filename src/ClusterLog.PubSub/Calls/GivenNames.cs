using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace ClusterLog.PubSub.Calls;

/// <summary>The ids that one call has sent, by the stored names that the broker's errors use. Thread safe.</summary>
internal sealed partial class GivenNames
{
    private ImmutableDictionary<string, string> _ids = ImmutableDictionary<string, string>.Empty;

    public void Add(string stored, string id)
    {
        if (stored != id && !_ids.ContainsKey(stored))
        {
            ImmutableInterlocked.TryAdd(ref _ids, stored, id);
        }
    }

    /// <summary>Replaces the stored names in a message with the caller's ids.</summary>
    public string Restore(string message) =>
        Word().Replace(message, word => _ids.GetValueOrDefault(word.Value, word.Value));

    // A name can end in a dot only where a quote follows. Any other dot ends the sentence.
    [GeneratedRegex("""[\w.-]+(?=['"])|[\w.-]*[\w-]""")]
    private static partial Regex Word();
}

using System.Text;
using ClusterLog.Schemas.Formats.Json.Model;

namespace ClusterLog.Schemas.Formats.Json.Compatibility;

/// <summary>
/// Gives the same number to nodes with the same keywords and equivalent subschemas, so that an unchanged subschema is
/// recognized at once, even if it is recursive or has moved. This is partition refinement, as for minimizing automata.
/// </summary>
internal sealed class SchemaClasses
{
    private readonly Dictionary<SchemaNode, Entry> _entries = [];
    private readonly List<int> _sizes = [];
    private readonly WorkBudget _budget;

    public SchemaClasses(SchemaNode writer, SchemaNode reader, WorkBudget budget)
    {
        _budget = budget;
        var unread = new Queue<SchemaNode>();
        EntryOf(writer, unread);
        EntryOf(reader, unread);
        var byKeywords = new Dictionary<string, int>();
        while (unread.TryDequeue(out var node))
        {
            var entry = _entries[node];
            var subschemas = node.Subschemas()
                .OrderBy(each => each.Keyword, StringComparer.Ordinal)
                .ThenBy(each => each.Name, StringComparer.Ordinal)
                .ToList();
            entry.Children = [.. subschemas.Select(each => EntryOf(each.Schema, unread))];
            Array.ForEach(entry.Children, child => child.Parents.Add(entry));

            var keywords = Signature(node, subschemas.Select(each => $"{each.Keyword}:{each.Name}"));
            if (byKeywords.TryAdd(keywords, _sizes.Count))
            {
                _sizes.Add(0);
            }

            entry.Class = byKeywords[keywords];
            _sizes[entry.Class]++;
        }

        for (var changed = _entries.Values.ToHashSet(); changed.Count > 0;)
        {
            changed = Refine(changed);
        }
    }

    /// <summary>A node that the check itself made is in a class of its own.</summary>
    public int Of(SchemaNode node)
    {
        if (!_entries.TryGetValue(node.Resolved, out var entry))
        {
            _entries[node.Resolved] = entry = new() { Class = _sizes.Count };
            _sizes.Add(1);
        }

        return entry.Class;
    }

    private static string Signature(SchemaNode node, IEnumerable<string> subschemas)
    {
        object?[] scalars =
        [
            (int)node.Types, node.Values?.Count, node.Required.Length, node.Minimum, node.Maximum, node.MultipleOf,
            node.Length.Min, node.Length.Max, node.ItemCount.Min, node.ItemCount.Max, node.UniqueItems,
            node.ContainsCount.Min, node.ContainsCount.Max, node.PropertyCount.Min, node.PropertyCount.Max,
            node.Pattern is null, node.RequiredWithoutDefault.Length,
        ];
        var texts = node.Required.Order(StringComparer.Ordinal)
            .Concat(node.RequiredWithoutDefault.Order(StringComparer.Ordinal))
            .Concat(node.Values?.Keys.Order(StringComparer.Ordinal).AsEnumerable() ?? [])
            .Append(node.Pattern?.Source ?? "")
            .Concat(subschemas);
        var signature = new StringBuilder().AppendJoin('|', scalars);
        foreach (var text in texts)
        {
            signature.Append('|').Append(text.Length).Append(':').Append(text);
        }

        return signature.ToString();
    }

    private Entry EntryOf(SchemaNode node, Queue<SchemaNode> unread)
    {
        if (_entries.TryAdd(node.Resolved, new()))
        {
            unread.Enqueue(node.Resolved);
        }

        return _entries[node.Resolved];
    }

    /// <summary>Splits the classes of nodes whose subschemas changed class. Returns the nodes to check next.</summary>
    private HashSet<Entry> Refine(HashSet<Entry> changed)
    {
        _budget.Spend(changed.Sum(entry => 1L + (entry.Children.Length / 8)));
        var classes = changed
            .GroupBy(entry => (entry.Class, string.Join(',', entry.Children.Select(child => child.Class))))
            .ToLookup(part => part.Key.Class);
        var next = new HashSet<Entry>();
        foreach (var parts in classes)
        {
            // Members that did not change keep the number. If there are none, the largest part does.
            var allChanged = parts.Sum(part => part.Count()) == _sizes[parts.Key];
            foreach (var part in parts.OrderByDescending(part => part.Count()).Skip(allChanged ? 1 : 0))
            {
                foreach (var entry in part)
                {
                    entry.Class = _sizes.Count;
                    next.UnionWith(entry.Parents);
                }

                _sizes[parts.Key] -= part.Count();
                _sizes.Add(part.Count());
            }
        }

        return next;
    }

    private sealed class Entry
    {
        public int Class { get; set; }

        public Entry[] Children { get; set; } = [];

        public List<Entry> Parents { get; } = [];
    }
}

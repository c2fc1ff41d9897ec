using ClusterLog.Client.Provisioning.Syntax;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Client.Provisioning.Declarations;

/// <summary>Everything that some files declare, by stored name and in the order of the files.</summary>
internal sealed class DeclarationSet
{
    private static readonly (string Section, string Kind, string[] Keys, Action<Fields, DeclarationSet> Read)[] Kinds =
    [
        (Sections.Topics, "topic", QueueReader.TopicKeys, QueueReader.ReadTopic),
        (Sections.Queues, "queue", QueueReader.QueueKeys, QueueReader.ReadQueue),
        (Sections.Exchanges, "exchange", RouteReader.ExchangeKeys, RouteReader.ReadExchange),
        (Sections.Bindings, "binding from", RouteReader.BindingKeys, RouteReader.ReadBinding),
        (Sections.SnsTopics, "SNS topic", RouteReader.SnsTopicKeys, RouteReader.ReadSnsTopic),
        (Sections.SnsSubscriptions, "SNS subscription to", RouteReader.SnsKeys, RouteReader.ReadSnsSubscription),
        (Sections.Roles, "role", AccessReader.RoleKeys, AccessReader.ReadRole),
        (Sections.Acls, "ACL for", AccessReader.AclKeys, AccessReader.ReadAcl),
        (Sections.Quotas, "quota of", AccessReader.QuotaKeys, AccessReader.ReadQuota),
    ];

    private readonly Dictionary<Origin, Node> _nodes = [];

    public Diagnostics Diagnostics { get; } = new();

    /// <summary>Whether a whole file is missing, so that references to other resources cannot be checked.</summary>
    public bool IsIncomplete { get; private set; }

    /// <summary>The sections that have a list, even an empty one. Only these are pruned.</summary>
    public HashSet<string> Listed { get; } = [];

    public Dictionary<string, TopicDeclaration> Topics { get; } = [];

    public Dictionary<string, QueueDeclaration> Queues { get; } = [];

    public Dictionary<CatalogKey, RouteDeclaration> Routes { get; } = [];

    public Dictionary<(string Role, string User), Origin> Members { get; } = [];

    public Dictionary<AclEntry, Origin> Acls { get; } = [];

    public Dictionary<string, QuotaDeclaration> Quotas { get; } = [];

    public void AddFile(byte[] content, string file)
    {
        try
        {
            var documents = DocumentReader.Read(content, file);
            documents.RemoveAll(static node => node is ScalarNode { IsMissing: true } or ScalarNode { IsNull: true });
            documents.ForEach(AddDocument);
            if (documents.Count == 0)
            {
                Diagnostics.Warn(new(file, 0, 0), "the file declares nothing");
            }
        }
        catch (SyntaxException error)
        {
            AddUnreadable(error.At, error.Message);
        }
    }

    public void AddUnreadable(Location at, string message)
    {
        IsIncomplete = true;
        Diagnostics.Error(at, message);
    }

    /// <summary>Adds a resource. Several files may declare it if they do so in the same words.</summary>
    public void Add<TKey, T>(Dictionary<TKey, T> all, TKey key, T declaration, Func<T, Origin> originOf)
        where TKey : notnull
    {
        if (all.TryAdd(key, declaration))
        {
            return;
        }

        var (first, second) = (originOf(all[key]), originOf(declaration));
        if (!AreEqual(_nodes[first], _nodes[second]))
        {
            var place = first.At.File.Length == 0 ? "in code" : $"at {first.At.File}:{first.At.Line}";
            Diagnostics.Error(second.At, second.Say($"it is declared differently {place}"));
        }
    }

    private static bool AreEqual(Node one, Node other) => (one, other) switch
    {
        (ScalarNode a, ScalarNode b) => a.Text == b.Text,
        (ListNode a, ListNode b) =>
            a.Items.Count == b.Items.Count && a.Items.Zip(b.Items, AreEqual).All(static same => same),
        (MapNode a, MapNode b) => AreEqual(Flatten(a), Flatten(b)),
        _ => false,
    };

    private static ListNode Flatten(MapNode map) => new(
        map.At,
        [
            .. map.Entries.Where(static entry => entry.Value is not ScalarNode { IsNull: true })
                .OrderBy(static entry => entry.Key.Text, StringComparer.Ordinal)
                .SelectMany(static entry => new[] { entry.Key, entry.Value }),
        ]);

    private void AddDocument(Node document)
    {
        if (document is not MapNode map)
        {
            AddUnreadable(document.At, $"expected a mapping with the keys {string.Join(", ", Sections.All)}");
            return;
        }

        var sections = new Fields(map, string.Empty, Sections.All, Diagnostics);
        foreach (var (section, kind, keys, read) in Kinds)
        {
            if (sections.List(section) is not { } items)
            {
                continue;
            }

            Listed.Add(section);
            foreach (var item in items)
            {
                if (ToMap(item, section, keys[0]) is { } entry)
                {
                    var fields = new Fields(entry, kind, keys, Diagnostics);
                    _nodes[fields.Origin] = entry;
                    read(fields, this);
                }
            }
        }
    }

    /// <summary>An item that needs only a name may be just that name.</summary>
    private MapNode? ToMap(Node item, string section, string firstKey)
    {
        if (item is ScalarNode { IsNull: false, IsMissing: false } && firstKey == "name")
        {
            return new(item.At, [(new ScalarNode(item.At, firstKey, isQuoted: false), item)]);
        }

        if (item is not MapNode)
        {
            Diagnostics.Error(item.At, $"an item of '{section}' must be a mapping, such as '{firstKey}: ...'");
        }

        return item as MapNode;
    }
}

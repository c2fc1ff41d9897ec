namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>A message's fields and nested messages. It does not change once its file is linked.</summary>
internal sealed class MessageType(string package, string fullName, bool isMapEntry)
{
    private static readonly Dictionary<int, Field> NoFields = [];

    private Dictionary<int, Field> _byNumber = NoFields;
    private Dictionary<string, Field>? _byName;

    public string FullName { get; } = fullName;

    /// <summary>The full name without the package.</summary>
    public string LocalName => FullName[package.Length..].TrimStart('.');

    public bool IsMapEntry { get; } = isMapEntry;

    public WellKnown WellKnown { get; private set; }

    /// <summary>In declaration order, with map entries.</summary>
    public List<MessageType> Nested { get; } = [];

    /// <summary>The numbers that extensions may have, in ascending order. The end is exclusive.</summary>
    public (int Start, int End)[] ExtensionRanges { get; init; } = [];

    public List<Field> Required { get; } = [];

    public IReadOnlyCollection<Field> Fields => _byNumber.Values;

    public Field this[int number] => _byNumber[number];

    public Field? Find(int number) => _byNumber.TryGetValue(number, out var field) ? field : null;

    /// <summary>Finds a field by its JSON name or its declared name.</summary>
    public Field? Find(string name) => (_byName ??= IndexNames()).GetValueOrDefault(name);

    public bool AllowsExtension(int number)
    {
        var index = Array.BinarySearch(ExtensionRanges, (number, int.MaxValue));
        return index >= 0 || (~index > 0 && number < ExtensionRanges[~index - 1].End);
    }

    public void SetFields(List<Field> fields)
    {
        _byNumber = fields.Count > 0 ? fields.ToDictionary(field => field.Number) : NoFields;
        foreach (var field in fields)
        {
            if (field.IsRequired)
            {
                field.RequiredIndex = Required.Count;
                Required.Add(field);
            }
        }

        WellKnown = WellKnownTypes.Classify(this);
    }

    private Dictionary<string, Field> IndexNames()
    {
        var byName = new Dictionary<string, Field>();
        foreach (var field in Fields)
        {
            byName.TryAdd(field.Name, field);
            byName[field.JsonName] = field;
        }

        return byName;
    }
}

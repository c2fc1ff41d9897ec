namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>A message's fields and nested messages. It does not change once its file is linked.</summary>
internal sealed class MessageType(string fullName, bool isMapEntry)
{
    private readonly Dictionary<int, Field> _byNumber = [];
    private readonly Dictionary<string, Field> _byName = [];

    public string FullName { get; } = fullName;

    public bool IsMapEntry { get; } = isMapEntry;

    public WellKnown WellKnown { get; private set; }

    /// <summary>In declaration order, with map entries.</summary>
    public List<MessageType> Nested { get; } = [];

    /// <summary>The numbers that extensions may have. The end is exclusive.</summary>
    public List<(int Start, int End)> ExtensionRanges { get; } = [];

    public List<Field> Required { get; } = [];

    public IReadOnlyCollection<Field> Fields => _byNumber.Values;

    public Field this[int number] => _byNumber[number];

    public Field? Find(int number) => _byNumber.TryGetValue(number, out var field) ? field : null;

    /// <summary>Finds a field by its JSON name or its declared name.</summary>
    public Field? Find(string name) => _byName.GetValueOrDefault(name);

    public void SetFields(IEnumerable<Field> fields)
    {
        foreach (var field in fields)
        {
            _byNumber[field.Number] = field;
            _byName.TryAdd(field.Name, field);
            _byName[field.JsonName] = field;
            if (field.IsRequired)
            {
                field.RequiredIndex = Required.Count;
                Required.Add(field);
            }
        }

        WellKnown = WellKnownTypes.Classify(this);
    }
}

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>The messages, enums and extensions of a schema and of all that it imports.</summary>
internal sealed class TypeSet
{
    private readonly Dictionary<string, (ProtoFile File, object Definition)> _symbols = [];
    private readonly Dictionary<(string Extendee, int Number), Field> _extensions = [];
    private readonly HashSet<string> _packages = [];

    public void AddPackage(string package) => _packages.UnionWith(Names.Scopes(package));

    /// <summary>A user's definition replaces a built-in one, so that built-in files can be registered too.</summary>
    public void Add(ProtoFile file, string fullName, object definition)
    {
        if (_symbols.TryGetValue(fullName, out var existing) && !existing.File.IsBuiltIn)
        {
            if (file.IsBuiltIn)
            {
                return;
            }

            throw new SchemaException($"{fullName} is already declared in {Names.Show(existing.File.Name)}.");
        }

        _symbols[fullName] = (file, definition);
        if (definition is Field extension)
        {
            _extensions[(extension.Extendee!, extension.Number)] = extension;
        }
    }

    public T? Find<T>(string fullName)
        where T : class => _symbols.GetValueOrDefault(fullName).Definition as T;

    /// <summary>Finds the message of an Any. The URL is only a name; nothing is fetched.</summary>
    public MessageType? FindByUrl(string url)
    {
        var fullName = url[(url.LastIndexOf('/') + 1)..];
        return Find<MessageType>(fullName) ?? BuiltInFiles.Standard.Find<MessageType>(fullName);
    }

    /// <summary>Finds a message's field or extension.</summary>
    public Field? FindField(MessageType type, int number) => type.Find(number)
        ?? (type.ExtensionRanges.Length > 0 ? _extensions.GetValueOrDefault((type.FullName, number)) : null);

    /// <summary>The definitions that a name may mean in a scope, starting with the innermost.</summary>
    public IEnumerable<(ProtoFile File, object Definition)> Resolve(string scope, string name)
    {
        var fullNames = name.StartsWith('.')
            ? [name[1..]]
            : Names.Scopes(scope).Select(outer => Names.Qualify(outer, name));
        return fullNames.Where(_symbols.ContainsKey).Select(fullName => _symbols[fullName]);
    }

    /// <summary>Whether protoc, which binds the first part of a name first, would find that definition.</summary>
    public bool Means(string scope, string name, string fullName)
    {
        var head = name.Split('.')[0];
        var home = Names.Scopes(scope).FirstOrDefault(outer =>
            _symbols.ContainsKey(Names.Qualify(outer, head)) || _packages.Contains(Names.Qualify(outer, head)));
        return home is not null && Names.Qualify(home, name) == fullName;
    }
}

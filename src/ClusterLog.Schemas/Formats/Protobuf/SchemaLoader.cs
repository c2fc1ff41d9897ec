using Google.Protobuf.Reflection;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Parses and links a schema's files. Imports come from earlier files and built-in ones only.</summary>
internal sealed class SchemaLoader
{
    private readonly Dictionary<string, ProtoFile> _files = [];
    private readonly HashSet<string> _notImported = [];
    private readonly SchemaBudget _budget = new();

    public TypeSet Types { get; } = new();

    public void LoadReference(ReferencedSchema reference)
    {
        try
        {
            _files[reference.Name] = Load(reference.Name, reference.Text).File;
            _notImported.Add(reference.Name);
        }
        catch (SchemaException e)
        {
            throw new SchemaException($"The reference {Names.Show(reference.Name)} is invalid. {e.Message}", e);
        }
    }

    public ProtoFile LoadBuiltIn(string name, string text) =>
        Link(name, new TextParser(new StatementReader(text)).Parse(), isBuiltIn: true);

    /// <summary>Loads .proto text or a base64 descriptor.</summary>
    public LoadedFile Load(string name, string text)
    {
        _budget.AddFile(text);
        if (DescriptorCodec.TryRead(text) is { } received)
        {
            return new(Link(name, received, isBuiltIn: false), received, ExplicitEntries: []);
        }

        // Standard options decide how fields are linked, and custom options need the linked extensions.
        var options = new OptionInterpreter(Types);
        var descriptor = ParseText(text, options);
        var file = Link(name, descriptor, isBuiltIn: false);
        options.ApplyCustom();
        return new(file, descriptor, options.ExplicitEntries);
    }

    /// <summary>Returns an earlier file or a built-in one, and makes its types known.</summary>
    public ProtoFile? Import(string name)
    {
        _notImported.Remove(name);
        if (_files.TryGetValue(name, out var file) || (file = BuiltInFiles.Find(name)) is null)
        {
            return file;
        }

        _files.Add(name, file);
        file.Imports.ForEach(import => Import(import));
        Types.AddPackage(file.Package);
        foreach (var (fullName, definition) in file.Definitions)
        {
            Types.Add(file, fullName, definition);
        }

        return file;
    }

    private static FileDescriptorProto ParseText(string text, OptionInterpreter options)
    {
        var reader = new StatementReader(text);
        var descriptor = new TextParser(reader).Parse();
        options.ApplyStandard(descriptor, reader.Options);
        return descriptor;
    }

    private ProtoFile Link(string name, FileDescriptorProto descriptor, bool isBuiltIn)
    {
        if (!isBuiltIn)
        {
            DeclarationRules.Check(descriptor);
        }

        var file = new ProtoFile(name, descriptor.Package, isBuiltIn);
        var visible = new HashSet<string> { name };
        var publicImports = (descriptor.PublicDependencies ?? []).ToHashSet();
        string? missing = null;
        file.Imports.AddRange(descriptor.Dependencies.Concat(descriptor.OptionDependencies));
        foreach (var (index, path) in file.Imports.Index().DistinctBy(import => import.Item))
        {
            var exports = Import(path)?.Exports;
            missing ??= exports is null ? path : null;
            visible.UnionWith(exports ?? []);
            file.Exports.UnionWith(publicImports.Contains(index) ? exports ?? [] : []);
        }

        if (missing is not null)
        {
            // Confluent's registry accepts a reference that is not named after its import, and clients rely on it.
            visible.UnionWith(_notImported.Count > 0 ? _notImported : throw new SchemaException(
                $"The import {Names.Show(missing)} is not among the schema's references."));
        }

        new Linker(Types, file, visible, _budget).Link(descriptor);
        return file;
    }
}

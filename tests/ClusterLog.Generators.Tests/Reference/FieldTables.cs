using System.Text.RegularExpressions;
using ClusterLog.Generators.Records;
using Microsoft.CodeAnalysis;

namespace ClusterLog.Generators.Tests.Reference;

/// <summary>
/// Renders the generator's model of records as Markdown tables. A nested record gets its table in the first section
/// that uses it, and later sections link there.
/// </summary>
internal sealed class FieldTables(Compilation compilation)
{
    private readonly DocComments _comments = new(compilation);
    private readonly Dictionary<string, string> _sectionOf = [];
    private readonly Queue<INamedTypeSymbol> _pending = new();
    private string _section = "";

    /// <summary>The tables of some records, then of those nested in them. A record without fields has none.</summary>
    /// <param name="section">The link to the section that shows them.</param>
    /// <param name="records">Each with the heading of its first column.</param>
    public string Render(string section, params (INamedTypeSymbol Type, string Title)[] records)
    {
        _section = section;
        var text = "";
        foreach (var (type, title) in records)
        {
            text += _sectionOf.TryAdd(type.Name, section) ? Table(type, title) : $"\n{title}: {Link(type)}.\n";
        }

        while (_pending.TryDequeue(out var nested))
        {
            text += $"\n{Wrap($"`{nested.Name}`: {_comments.Of(nested)}")}\n{Table(nested, nested.Name)}";
        }

        return text;
    }

    private string Table(INamedTypeSymbol type, string title)
    {
        var rows = string.Concat(Rows(RecordParser.Parse(type, compilation)));
        return rows.Length == 0 ? "" : $"\n| {title} | Type | Meaning |\n|---|---|---|\n{rows}";
    }

    private IEnumerable<string> Rows(RecordModel record)
    {
        var groupStart = "";
        foreach (var field in record.Fields)
        {
            var name = field.Name.CamelCase();
            var isGrouped = field.Optional is { WithPrevious: true };
            groupStart = isGrouped ? groupStart : name;
            if (field.Type is InlineType inline)
            {
                yield return string.Concat(Rows(inline.Record));
                continue;
            }

            var group = isGrouped ? $"Sent with `{groupStart}`." : "";
            string[] notes = [_comments.Of(field.Property), Values(field.Type), group];
            var meaning = string.Concat(notes.Where(note => note.Length > 0).Select(note => note + ' '));
            yield return $"| {name} | {TypeName(field.Type, isOptional: field.Optional is not null)} | {meaning}|\n";
        }
    }

    private string TypeName(FieldType type, bool isOptional = false) => type switch
    {
        NilableType nilable => $"{TypeName(nilable.Value, isOptional)} or nil",
        _ when isOptional => $"{TypeName(type)}?",
        OmittedNullType omitted => TypeName(omitted.Value),
        ListType list => $"{TypeName(list.Element)}[]",
        TupleType tuple => $"[{string.Join(", ", tuple.Items.Select(item => TypeName(item.Type)))}]",
        CallType { Definition: { EnumUnderlyingType: null } record } => Link(record),
        CallType call => call.WireName,
        _ => throw new NotSupportedException($"The protocol reference has no notation for {type}."),
    };

    private string Link(INamedTypeSymbol record)
    {
        if (_sectionOf.TryAdd(record.Name, _section))
        {
            _pending.Enqueue(record);
        }

        return _sectionOf[record.Name] == _section ? record.Name : $"[{record.Name}]({_sectionOf[record.Name]})";
    }

    private static string Wrap(string text) => Regex.Replace(text, @"\G(?=.{121})(.{1,120}) ", "$1\n");

    // Error codes have a page of their own.
    private static string Values(FieldType type)
    {
        if (type is not CallType { Definition: { EnumUnderlyingType: not null, Name: not "ErrorCode" } definition })
        {
            return "";
        }

        var members = definition.GetMembers().OfType<IFieldSymbol>();
        return $"Values: {string.Join(", ", members.Select(member => $"{member.ConstantValue} {member.Name}"))}.";
    }
}

using System.Text;
using Google.Protobuf.Reflection;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;
using Label = Google.Protobuf.Reflection.FieldDescriptorProto.Label;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Parses the messages, enums and extensions of a file.</summary>
internal sealed class TypeParser(StatementReader reader, FileDescriptorProto file)
{
    private static readonly Dictionary<string, FieldType> ScalarTypes = Enum.GetValues<FieldType>()
        .Except([FieldType.TypeMessage, FieldType.TypeEnum, FieldType.TypeGroup])
        .ToDictionary(Scalars.Keyword);

    private readonly TokenCursor _tokens = reader.Tokens;
    private readonly MessageOptions _entryOptions = new() { MapEntry = true };

    private bool IsProto2 => file.Syntax.Length == 0;

    /// <summary>Reads a message, an enum or an extend block, if one comes next.</summary>
    public bool TryReadType(Declarations scope)
    {
        SymbolVisibility? visibility = null;
        if (file.Edition == Edition.Edition2024 && _tokens.Current.Text is "export" or "local")
        {
            var isLocal = _tokens.Take().Text == "local";
            visibility = isLocal ? SymbolVisibility.VisibilityLocal : SymbolVisibility.VisibilityExport;
            Require(_tokens.Current.Text is "message" or "enum", "only a message or enum can be exported or local");
        }

        if (_tokens.TakeIf("message"))
        {
            var message = ReadMessage(scope, _tokens.TakeWord());
            if (visibility is not null)
            {
                message.Visibility = visibility.Value;
            }
        }
        else if (_tokens.TakeIf("enum"))
        {
            var type = new EnumDescriptorProto { Name = _tokens.TakeWord() };
            reader.ReadBlock(() => ReadEnumMember(type));
            scope.Enums.Add(type);
            if (visibility is not null)
            {
                type.Visibility = visibility.Value;
            }
        }
        else if (_tokens.TakeIf("extend"))
        {
            var extendee = _tokens.TakeWord();
            reader.ReadBlock(() => scope.Extensions.Add(ReadLabeledField(scope, new() { Extendee = extendee })));
        }
        else
        {
            return false;
        }

        return true;
    }

    private DescriptorProto ReadMessage(Declarations parent, string name)
    {
        var message = new DescriptorProto { Name = name };

        // This limits the parts of the full name, and with them the recursion.
        var scope = parent.Enter(message);
        reader.ReadBlock(() => ReadMessageMember(scope, message));
        parent.Messages.Add(message);

        // Each optional field of proto3 has a oneof of its own, after the declared ones.
        foreach (var field in message.Fields.Where(field => field.Proto3Optional))
        {
            field.OneofIndex = message.OneofDecls.Count;
            message.OneofDecls.Add(new());
        }

        return message;
    }

    private void ReadMessageMember(Declarations scope, DescriptorProto message)
    {
        if (_tokens.TakeIf("option"))
        {
            reader.ReadOption(message.Options ??= new());
        }
        else if (_tokens.TakeIf("reserved"))
        {
            foreach (var (first, last) in ReadReserved(message.ReservedNames, Field.NumberMax))
            {
                message.ReservedRanges.Add(new() { Start = first, End = last + 1 });
            }
        }
        else if (_tokens.TakeIf("extensions"))
        {
            ReadExtensionRanges(message);
        }
        else if (_tokens.TakeIf("oneof"))
        {
            message.OneofDecls.Add(new() { Name = _tokens.TakeWord() });
            reader.ReadBlock(() => ReadOneofMember(scope, message));
        }
        else if (_tokens.TakeIf("map"))
        {
            ReadMap(message);
        }
        else if (!TryReadType(scope))
        {
            message.Fields.Add(ReadLabeledField(scope, new()));
        }
    }

    /// <summary>Adds the statement's names to the list, or returns its ranges.</summary>
    private List<(int First, int Last)> ReadReserved(List<string> names, int max)
    {
        var ranges = new List<(int, int)>();
        var hasNumbers = _tokens.Current.IsNumber;
        do
        {
            if (hasNumbers)
            {
                ranges.Add(reader.ReadRange(max));
            }
            else
            {
                var isQuoted = file.Syntax != "editions";
                names.Add(isQuoted ? Encoding.UTF8.GetString(_tokens.TakeString()) : _tokens.TakeWord());
            }
        }
        while (_tokens.TakeIf(","));

        _tokens.Expect(";");
        return ranges;
    }

    private void ReadExtensionRanges(DescriptorProto message)
    {
        Require(file.Syntax != "proto3", "extension ranges need proto2 or an edition");
        do
        {
            var (first, last) = reader.ReadRange(Field.NumberMax);
            var end = last == int.MaxValue ? last : last + 1;
            var options = reader.ReadOptionList<ExtensionRangeOptions>();
            message.ExtensionRanges.Add(new() { Start = first, End = end, Options = options });
        }
        while (_tokens.TakeIf(","));

        _tokens.Expect(";");
    }

    private void ReadOneofMember(Declarations scope, DescriptorProto message)
    {
        if (_tokens.TakeIf("option"))
        {
            reader.ReadOption(message.OneofDecls[^1].Options ??= new());
            return;
        }

        Require(_tokens.Current.Text is not ("optional" or "required" or "repeated"), "a oneof's fields have no label");
        var field = new FieldDescriptorProto { label = Label.LabelOptional, OneofIndex = message.OneofDecls.Count - 1 };
        message.Fields.Add(ReadField(scope, field));
    }

    private void ReadMap(DescriptorProto message)
    {
        var key = new FieldDescriptorProto { Name = "key", Number = 1, label = Label.LabelOptional };
        var value = new FieldDescriptorProto { Name = "value", Number = 2, label = Label.LabelOptional };
        var field = new FieldDescriptorProto { label = Label.LabelRepeated };
        _tokens.Expect("<");
        ReadFieldType(key);
        _tokens.Expect(",");
        ReadFieldType(value);
        _tokens.Expect(">");
        ReadNameAndNumber(field);
        field.TypeName = Names.ToMapEntryName(field.Name);
        message.Fields.Add(field);
        message.NestedTypes.Add(new() { Name = field.TypeName, Fields = { key, value }, Options = _entryOptions });
    }

    private FieldDescriptorProto ReadLabeledField(Declarations scope, FieldDescriptorProto field)
    {
        field.label = Label.LabelOptional;
        if (_tokens.TakeIf("repeated"))
        {
            field.label = Label.LabelRepeated;
        }
        else if (_tokens.TakeIf("required"))
        {
            Require(IsProto2, "\"required\" needs proto2");
            field.label = Label.LabelRequired;
        }
        else if (IsProto2)
        {
            Require(_tokens.TakeIf("optional"), "expected \"optional\", \"required\" or \"repeated\"");
        }
        else if (_tokens.TakeIf("optional"))
        {
            Require(file.Syntax == "proto3", "editions have no \"optional\"");
            field.Proto3Optional = true;
        }

        return ReadField(scope, field);
    }

    private FieldDescriptorProto ReadField(Declarations scope, FieldDescriptorProto field)
    {
        Require(!_tokens.Is("map"), "a map cannot have a label, be in a oneof or be an extension");
        ReadFieldType(field);
        ReadNameAndNumber(field);
        if (field.TypeName != "group")
        {
            _tokens.Expect(";");
            return field;
        }

        Require(IsProto2, "groups need proto2");
        Require(char.IsAsciiLetterUpper(field.Name[0]), "a group's name must start with an upper-case letter");
        field.type = FieldType.TypeGroup;
        field.TypeName = ReadMessage(scope, field.Name).Name;
        field.Name = field.Name.ToLowerInvariant();
        return field;
    }

    private void ReadFieldType(FieldDescriptorProto field)
    {
        var name = _tokens.TakeWord();
        if (ScalarTypes.TryGetValue(name, out var type))
        {
            field.type = type;
        }
        else
        {
            field.TypeName = name;
        }
    }

    private void ReadNameAndNumber(FieldDescriptorProto field)
    {
        field.Name = _tokens.TakeWord();
        _tokens.Expect("=");
        field.Number = reader.ReadNumber();
        field.Options = reader.ReadOptionList<FieldOptions>();
    }

    private void ReadEnumMember(EnumDescriptorProto type)
    {
        if (_tokens.TakeIf("option"))
        {
            reader.ReadOption(type.Options ??= new());
        }
        else if (_tokens.TakeIf("reserved"))
        {
            foreach (var (first, last) in ReadReserved(type.ReservedNames, int.MaxValue))
            {
                type.ReservedRanges.Add(new() { Start = first, End = last });
            }
        }
        else
        {
            var value = new EnumValueDescriptorProto { Name = _tokens.TakeWord() };
            _tokens.Expect("=");
            value.Number = reader.ReadNumber();
            value.Options = reader.ReadOptionList<EnumValueOptions>();
            _tokens.Expect(";");
            type.Values.Add(value);
        }
    }

    private void Require(bool condition, string problem)
    {
        if (!condition)
        {
            throw _tokens.Current.Error(problem);
        }
    }
}

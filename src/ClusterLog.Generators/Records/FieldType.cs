using Microsoft.CodeAnalysis;

namespace ClusterLog.Generators.Records;

/// <summary>The wire format of a value. Its code uses the variables <c>reader</c> and <c>writer</c>.</summary>
internal abstract record FieldType
{
    /// <summary>How many elements of the enclosing array the value takes.</summary>
    public virtual int Width => 1;

    /// <summary>The expression that reads the value.</summary>
    public abstract string Read { get; }

    /// <summary>Emits the statements that write <paramref name="value"/>.</summary>
    /// <param name="owner">The expression for the record that has the field.</param>
    public abstract void Write(CodeWriter code, string value, string owner);

    protected static string Lambda(string read) => $"static (ref WireReader reader) => {read}";
}

/// <summary>A value that one call reads and one call writes.</summary>
/// <param name="WireName">Its type in the protocol reference.</param>
/// <param name="WriteCall">The call that writes it, with {0} for the value and {1} for its record.</param>
internal sealed record CallType(string WireName, string ReadCall, string WriteCall) : FieldType
{
    /// <summary>The enum or record that defines the value, if there is one.</summary>
    public INamedTypeSymbol? Definition { get; init; }

    public override string Read => ReadCall;

    public override void Write(CodeWriter code, string value, string owner) =>
        code.Line($"{WriteCall.Replace("{0}", value).Replace("{1}", owner)};");
}

/// <summary>A value or nil.</summary>
internal sealed record NilableType(FieldType Value, string TypeName) : FieldType
{
    public override string Read => $"(reader.TryReadNil() ? default({TypeName}) : {Value.Read})";

    public override void Write(CodeWriter code, string value, string owner)
    {
        var present = code.NewVariable("present");
        code.Open($"if ({value} is {{ }} {present})");
        Value.Write(code, present, owner);
        code.Close();
        code.Open("else");
        code.Line("writer.WriteNil();");
        code.Close();
    }
}

/// <summary>A nullable optional field that is absent, rather than nil, when it is null.</summary>
internal sealed record OmittedNullType(FieldType Value, bool IsStruct) : FieldType
{
    public override int Width => Value.Width;

    public override string Read => Value.Read;

    public override void Write(CodeWriter code, string value, string owner) =>
        Value.Write(code, IsStruct ? $"{value}!.Value" : $"{value}!", owner);
}

/// <summary>An array of any length. Inline elements take several values each.</summary>
internal sealed record ListType(FieldType Element, string ElementName, bool IsImmutable) : FieldType
{
    public override string Read => Element.Width > 1
        ? $"WireList.ReadFlat<{ElementName}>(ref reader, {Element.Width}, {Lambda(Element.Read)})"
        : $"WireList.{(IsImmutable ? "ReadImmutable" : "Read")}<{ElementName}>(ref reader, {Lambda(Element.Read)})";

    // By index, because the enumerator of an IReadOnlyList is allocated.
    public override void Write(CodeWriter code, string value, string owner)
    {
        var (list, index, element) = (code.NewVariable("list"), code.NewVariable("i"), code.NewVariable("element"));
        var count = $"{list}.{(IsImmutable ? "Length" : "Count")}";
        code.Line($"var {list} = {value};");
        code.Line($"writer.WriteArrayHeader({(Element.Width > 1 ? $"{Element.Width} * {count}" : count)});");
        code.Open($"for (var {index} = 0; {index} < {count}; {index}++)");
        code.Line($"var {element} = {list}[{index}];");
        Element.Write(code, element, owner);
        code.Close();
    }
}

/// <summary>A tuple or a key-value pair, as a nested array.</summary>
/// <param name="Create">What precedes the parenthesized items to create the value.</param>
internal sealed record TupleType(IReadOnlyList<(string Name, FieldType Type)> Items, string Create) : FieldType
{
    public override string Read
    {
        get
        {
            var items = string.Join(", ", Items.Select(static item => item.Type.Read));
            return $"WireArray.Read(ref reader, {Items.Count}, {Lambda($"{Create}({items})")})";
        }
    }

    public override void Write(CodeWriter code, string value, string owner)
    {
        code.Line($"writer.WriteArrayHeader({Items.Count});");
        foreach (var (name, type) in Items)
        {
            type.Write(code, $"{value}.{name}", owner);
        }
    }
}

/// <summary>A record whose fields are elements of the enclosing array.</summary>
internal sealed record InlineType(RecordModel Record) : FieldType
{
    public override int Width => Record.RequiredCount;

    public override string Read => Record.Create(static item => item.Type.Read);

    public override void Write(CodeWriter code, string value, string owner) => RecordEmitter.Write(code, Record, value);
}

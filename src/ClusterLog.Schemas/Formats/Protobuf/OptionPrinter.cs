using System.Globalization;
using System.Text;
using ClusterLog.Protocol.Schemas;
using Google.Protobuf.Reflection;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Prints options as <c>name = value</c>, in the order of their field numbers.</summary>
/// <remarks>Options that no known extension declares have no name, and are left out.</remarks>
internal sealed class OptionPrinter(TypeSet types)
{
    private const int UninterpretedNumber = 999;

    public List<string> Print(string scope, object? options)
    {
        var result = new List<string>();
        if (options is null || DescriptorCodec.Write(options) is not { Length: > 0 } bytes)
        {
            return result;
        }

        var type = DescriptorCodec.TypeOf(options);
        if (new PayloadValidator(types, ChecksRequired: false).Validate(type, bytes, depth: 1) is { } problem)
        {
            throw new SchemaException($"An option in {Names.Show(scope)} is invalid. {problem}");
        }

        AddOptions(result, scope, "", new MessageValue(types, type, bytes));
        return result;
    }

    /// <summary>Also includes the two options that are stored in the field itself.</summary>
    public List<string> PrintField(string scope, FieldDescriptorProto field)
    {
        var result = Print(scope, field.Options);
        if (field.JsonName != Names.ToJsonName(field.Name) && field.Extendee.Length == 0)
        {
            result.Insert(0, $"json_name = {Literals.Quote(field.JsonName)}");
        }

        if (field.ShouldSerializeDefaultValue())
        {
            result.Insert(0, "default = " + field.type switch
            {
                FieldType.TypeString => Literals.Quote(field.DefaultValue),
                FieldType.TypeBytes => $"\"{field.DefaultValue}\"",
                _ => field.DefaultValue,
            });
        }

        return result;
    }

    private static string PrintUninterpreted(WireValue encoded)
    {
        var option = new UninterpretedOption();
        DescriptorCodec.Merge(encoded.Bytes.Span, option);
        var path = option.Names.Select(part => part.IsExtension ? $"({part.name_part})" : part.name_part);
        return string.Join('.', path) + " = " + option switch
        {
            _ when option.ShouldSerializeStringValue() => Literals.Quote(option.StringValue, isText: true),
            _ when option.ShouldSerializeAggregateValue() => $"{{ {option.AggregateValue} }}",
            _ when option.ShouldSerializePositiveIntValue() => $"{option.PositiveIntValue}",
            _ when option.ShouldSerializeNegativeIntValue() => $"{option.NegativeIntValue}",
            _ when option.ShouldSerializeDoubleValue() => option.DoubleValue.ToString(CultureInfo.InvariantCulture),
            _ => option.IdentifierValue,
        };
    }

    private void AddOptions(List<string> result, string scope, string prefix, MessageValue options)
    {
        var length = 0;
        foreach (var field in options.Fields.OrderBy(field => field.Number == UninterpretedNumber))
        {
            var isShadowed = field.Extendee is not null && !types.Means(scope, field.Name, field.Name);
            var name = prefix + (field.Extendee is null ? field.Name : $"({(isShadowed ? "." : "")}{field.Name})");
            foreach (var value in options.GetAll(field))
            {
                if (field.Message?.FullName == "google.protobuf.FeatureSet" && name == "features")
                {
                    AddOptions(result, scope, "features.", new MessageValue(types, field.Message, value.Bytes));
                    continue;
                }

                var isUninterpreted = name == "uninterpreted_option";
                result.Add(isUninterpreted ? PrintUninterpreted(value) : $"{name} = {PrintValue(field, value)}");
                length += result[^1].Length;
                if (length > SchemaLimits.SchemaBytesMax)
                {
                    throw SchemaBudget.TooLarge();
                }
            }
        }
    }

    private StringBuilder PrintValue(Field field, WireValue value, StringBuilder? text = null)
    {
        text ??= new();
        if (text.Length > SchemaLimits.SchemaBytesMax)
        {
            throw SchemaBudget.TooLarge();
        }

        if (field.Message is null)
        {
            return text.Append(field.IsNumeric
                ? field.Enum?.FindName((int)value.Bits) ?? Literals.FormatNumber(field.Type, value.Bits)
                : Literals.Quote(value.Bytes.Span, field.Type == FieldType.TypeString));
        }

        var message = new MessageValue(types, field.Message, value.Bytes);
        var separator = " ";
        text.Append('{');
        foreach (var inner in message.Fields)
        {
            text.Append(separator).Append(NameInMessage(inner)).Append(inner.IsRepeated ? ": [" : ": ");
            foreach (var (index, item) in message.GetAll(inner).Index())
            {
                PrintValue(inner, item, text.Append(index > 0 ? ", " : ""));
            }

            text.Append(inner.IsRepeated ? "]" : "");
            separator = ", ";
        }

        return text.Append(separator == " " ? "}" : " }");
    }

    /// <summary>The text format names a group after its message.</summary>
    private static string NameInMessage(Field field)
    {
        var group = field.Type == FieldType.TypeGroup ? field.TypeName.Split('.')[^1] : null;
        return field.Extendee is not null ? field.JsonName
            : string.Equals(group, field.Name, StringComparison.OrdinalIgnoreCase) ? group!
            : field.Name;
    }
}

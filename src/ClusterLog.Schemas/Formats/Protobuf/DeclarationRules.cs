using Google.Protobuf.Reflection;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Checks the language's rules for names and numbers, which clients enforce when they load a schema.</summary>
internal static class DeclarationRules
{
    public static void Check(FileDescriptorProto file)
    {
        var isProto3 = file.Syntax == "proto3";
        foreach (var scope in Declarations.Of(file))
        {
            var synthetic = scope.Fields.Where(field => field.Proto3Optional).Select(field => field.OneofIndex);
            var skipped = synthetic.ToHashSet();
            var oneofs = scope.Message?.OneofDecls.Where((_, i) => !skipped.Contains(i)) ?? [];
            var services = scope.Message is null ? file.Services : [];

            // Enum values are siblings of their enum.
            CheckNames(scope.Scope, [
                .. scope.Fields.Concat(scope.Extensions).Select(field => field.Name),
                .. scope.Messages.Select(message => message.Name),
                .. scope.Enums.SelectMany(type => type.Values.Select(value => value.Name).Append(type.Name)),
                .. oneofs.Select(oneof => oneof.Name),
                .. services.Select(service => service.Name)]);
            services.ForEach(service => CheckNames(service.Name, service.Methods.Select(method => method.Name)));
            scope.Enums.ForEach(type => CheckEnum(Names.Join(scope.Scope, type.Name), type, isProto3));
            scope.Extensions.ForEach(field => CheckFieldNumber(Names.Join(scope.Scope, field.Name), field.Number));
            if (scope.Message is { } message)
            {
                CheckMessage(scope.Scope, message, isProto3);
            }
        }
    }

    private static void CheckNames(string scope, IEnumerable<string> names)
    {
        var seen = new HashSet<string>();
        foreach (var name in names)
        {
            Require(seen.Add(name), Names.Join(scope, name), "is declared twice");
        }
    }

    private static void CheckMessage(string name, DescriptorProto message, bool isProto3)
    {
        var jsonNames = new HashSet<string>();
        var oneofs = new HashSet<int>();
        foreach (var field in message.Fields)
        {
            var fieldName = Names.Join(name, field.Name);
            CheckFieldNumber(fieldName, field.Number);
            var jsonName = field.JsonName.Length > 0 ? field.JsonName : Names.ToJsonName(field.Name);
            Require(jsonNames.Add(jsonName) || !isProto3, fieldName, "has the same JSON name as another field");
            if (field.ShouldSerializeOneofIndex())
            {
                Require((uint)field.OneofIndex < message.OneofDecls.Count, fieldName, "is in an unknown oneof");
                oneofs.Add(field.OneofIndex);
            }
        }

        Require(oneofs.Count == message.OneofDecls.Count, name, "has a oneof without fields");
        Require(message.Options?.MapEntry != true || IsMapEntry(message), name, "is not a valid map entry");
        Require(message.ExtensionRanges.TrueForAll(range => range.Start > 0), name, "has an invalid extension range");
        CheckReservedNames(name, message.ReservedNames, message.Fields.Select(field => field.Name));
        CheckNumbers(name, [
            .. message.Fields.Select(field => ((long)field.Number, (long)field.Number)),
            .. message.ReservedRanges.Select(range => ((long)range.Start, (long)(range.End - 1))),
            .. message.ExtensionRanges.Select(range => ((long)range.Start, range.End - 1L))]);
    }

    private static void CheckFieldNumber(string name, int number)
    {
        var isValid = number is (>= 1 and < 19_000) or (> 19_999 and <= Field.NumberMax);
        Require(isValid, name, $"must have a number from 1 to {Field.NumberMax}, except 19000 to 19999");
    }

    private static bool IsMapEntry(DescriptorProto message) =>
        message is { Fields: [{ Number: 1, Name: "key", TypeName: "" } key, { Number: 2, Name: "value" }] }
        && message is { NestedTypes: [], EnumTypes: [], Extensions: [] }
        && key.type is not (FieldType.TypeBytes or FieldType.TypeFloat or FieldType.TypeDouble)
        && message.Fields.TrueForAll(field => field.label == FieldDescriptorProto.Label.LabelOptional);

    private static void CheckEnum(string name, EnumDescriptorProto type, bool isProto3)
    {
        Require(type.Values.Count > 0, name, "has no values");
        Require(!isProto3 || type.Values[0].Number == 0, name, "must have 0 as its first value in proto3");
        var numbers = type.Values.Select(value => (long)value.Number).ToHashSet();
        var mayRepeat = type.Options?.AllowAlias == true;
        Require(mayRepeat || numbers.Count == type.Values.Count, name, "repeats a number without allow_alias");
        CheckReservedNames(name, type.ReservedNames, type.Values.Select(value => value.Name));
        CheckNumbers(name, [
            .. numbers.Select(number => (number, number)),
            .. type.ReservedRanges.Select(range => ((long)range.Start, (long)range.End))]);
    }

    private static void CheckReservedNames(string name, List<string> reserved, IEnumerable<string> used)
    {
        var isPlain = reserved.TrueForAll(text => Literals.Quote(text) == $"\"{text}\"");
        Require(isPlain, name, "reserves an invalid name");
        if (used.Intersect(reserved).FirstOrDefault() is { } conflict)
        {
            throw new SchemaException($"{name} uses the reserved name {conflict}.");
        }
    }

    private static void CheckNumbers(string name, List<(long First, long Last)> ranges)
    {
        ranges.Sort();
        var previous = long.MinValue;
        foreach (var (first, last) in ranges)
        {
            Require(first <= last, name, "has a range that ends before it starts");
            if (first <= previous)
            {
                throw new SchemaException($"{name} uses or reserves the number {first} twice.");
            }

            previous = last;
        }
    }

    private static void Require(bool condition, string name, string problem)
    {
        if (!condition)
        {
            throw new SchemaException($"{name} {problem}.");
        }
    }
}

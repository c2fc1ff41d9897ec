using Google.Protobuf.Reflection;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;
using Label = Google.Protobuf.Reflection.FieldDescriptorProto.Label;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Builds the types of one file, and replaces the type names in its descriptor with full names.</summary>
/// <param name="visible">The names of the files whose types this one may use.</param>
internal sealed class Linker(TypeSet types, ProtoFile file, HashSet<string> visible, SchemaBudget budget)
{
    public void Link(FileDescriptorProto descriptor)
    {
        var top = Declarations.TopLevel(descriptor);
        types.AddPackage(top.Scope);
        file.Messages.AddRange(Declare(top));
        var defaults = new Features(
            descriptor.Syntax == "proto3" ? FeatureSet.FieldPresence.Implicit : FeatureSet.FieldPresence.Explicit,
            IsPacked: descriptor.Syntax is "proto3" or "editions",
            IsDelimited: false);
        LinkFields(top, defaults.With(descriptor.Options?.Features));
        foreach (var method in descriptor.Services.SelectMany(service => service.Methods))
        {
            method.InputType = "." + ResolveMessage(top.Scope, method.InputType, method.Name).FullName;
            method.OutputType = "." + ResolveMessage(top.Scope, method.OutputType, method.Name).FullName;
        }
    }

    private List<MessageType> Declare(Declarations scope)
    {
        foreach (var descriptor in scope.Enums)
        {
            var type = new EnumType(Names.Join(scope.Scope, descriptor.Name), descriptor);
            Define(type.FullName, type);
        }

        return scope.Messages.ConvertAll(descriptor =>
        {
            var inner = scope.Enter(descriptor);
            var type = new MessageType(file.Package, inner.Scope, descriptor.Options?.MapEntry == true)
            {
                ExtensionRanges = [.. descriptor.ExtensionRanges.Select(range => (range.Start, range.End)).Order()],
            };
            Define(type.FullName, type);
            type.Nested.AddRange(Declare(inner));
            return type;
        });
    }

    private void Define(string fullName, object definition)
    {
        budget.AddName(fullName);
        types.Add(file, fullName, definition);
        file.Definitions.Add(fullName, definition);
    }

    private void LinkFields(Declarations scope, Features features)
    {
        if (scope.Message is not null)
        {
            var type = (MessageType)file.Definitions[scope.Scope];
            type.SetFields(scope.Fields.ConvertAll(field => LinkField(scope, field, features, extendee: null)));
        }

        foreach (var descriptor in scope.Extensions)
        {
            var extendee = ResolveMessage(scope.Scope, descriptor.Extendee, descriptor.Name);
            descriptor.Extendee = "." + extendee.FullName;
            var field = LinkField(scope, descriptor, features, extendee.FullName);
            if (!extendee.AllowsExtension(field.Number))
            {
                throw new SchemaException($"{field.Name} is outside the extension ranges of {extendee.FullName}.");
            }

            Define(field.Name, field);
        }

        scope.Messages.ForEach(nested => LinkFields(scope.Enter(nested), features.With(nested.Options?.Features)));
    }

    private Field LinkField(Declarations scope, FieldDescriptorProto field, Features inherited, string? extendee)
    {
        var fullName = Names.Join(scope.Scope, field.Name);
        var target = ResolveType(scope.Scope, field, fullName);
        var message = target as MessageType;
        var features = inherited.With(field.Options?.Features);
        var isInMap = message?.IsMapEntry == true || scope.Message?.Options?.MapEntry == true;
        var type = message is not null && features.IsDelimited && !isInMap ? FieldType.TypeGroup : field.type;
        var wire = Scalars.WireTypeOf(type);
        var isRepeated = field.label == Label.LabelRepeated;
        var canPack = isRepeated && wire is not (WireType.LengthDelimited or WireType.StartGroup);
        if (field.Options?.Packed == true && !canPack)
        {
            throw new SchemaException($"{fullName} cannot be packed, because it is not a repeated number.");
        }

        var isUnknownValue = target is EnumType values && values.FindNumber(field.DefaultValue) is null;
        if (field.ShouldSerializeDefaultValue() && (isRepeated || message is not null || isUnknownValue))
        {
            throw new SchemaException($"{fullName} cannot have the default {Names.Show(field.DefaultValue)}.");
        }

        // Some clients rely on the descriptor for JSON names.
        field.JsonName = field.JsonName.Length > 0 ? field.JsonName : Names.ToJsonName(field.Name);
        var isInOneof = extendee is null && field.ShouldSerializeOneofIndex();
        var isPlain = !isRepeated && !isInOneof && extendee is null;
        return new Field
        {
            Name = extendee is null ? field.Name : fullName,
            JsonName = extendee is null ? field.JsonName : $"[{fullName}]",
            Number = field.Number,
            Type = type,
            Wire = wire,
            Message = message,
            Enum = target as EnumType,
            Extendee = extendee,
            Oneof = isInOneof && !field.Proto3Optional ? scope.Message!.OneofDecls[field.OneofIndex].Name : null,
            IsRepeated = isRepeated,
            IsRequired = isPlain
                && (field.label == Label.LabelRequired || features.Presence == FeatureSet.FieldPresence.LegacyRequired),
            IsPacked = canPack
                && (field.Options?.ShouldSerializePacked() == true ? field.Options.Packed : features.IsPacked),
            HasImplicitPresence = isPlain && message is null && features.Presence == FeatureSet.FieldPresence.Implicit,
        };
    }

    private object? ResolveType(string scope, FieldDescriptorProto field, string user)
    {
        var isScalar = Enum.IsDefined(field.type)
            && field.type is not (FieldType.TypeMessage or FieldType.TypeGroup or FieldType.TypeEnum);
        if (field.TypeName.Length == 0)
        {
            return isScalar ? null : throw new SchemaException($"{user} has no valid type.");
        }

        var target = Resolve(scope, field.TypeName, user);
        var messageType = field.type == FieldType.TypeGroup ? FieldType.TypeGroup : FieldType.TypeMessage;
        field.type = target is EnumType ? FieldType.TypeEnum : messageType;
        field.TypeName = "." + ((target as EnumType)?.FullName ?? ((MessageType)target).FullName);
        return target;
    }

    private MessageType ResolveMessage(string scope, string name, string user) =>
        Resolve(scope, name, user) as MessageType
        ?? throw new SchemaException($"{Names.Show(name)} is not a message, but {user} needs one.");

    private object Resolve(string scope, string name, string user)
    {
        budget.AddName(name);
        var (_, found) = types.Resolve(scope, name)
            .FirstOrDefault(symbol => symbol.Definition is not Field && visible.Contains(symbol.File.Name));
        budget.AddName((found as MessageType)?.FullName ?? (found as EnumType)?.FullName ?? "");
        return found ?? throw new SchemaException(
            $"The type {Names.Show(name)} of {user} is not declared in this file or its imports.");
    }

    /// <summary>The features of editions that affect payloads. proto2 and proto3 are two sets of defaults.</summary>
    private readonly record struct Features(FeatureSet.FieldPresence Presence, bool IsPacked, bool IsDelimited)
    {
        public Features With(FeatureSet? set) => set is null ? this : new(
            set.field_presence == 0 ? Presence : set.field_presence,
            set.repeated_field_encoding == 0
                ? IsPacked
                : set.repeated_field_encoding == FeatureSet.RepeatedFieldEncoding.Packed,
            set.message_encoding == 0 ? IsDelimited : set.message_encoding == FeatureSet.MessageEncoding.Delimited);
    }
}

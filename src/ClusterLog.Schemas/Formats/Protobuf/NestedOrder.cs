using Google.Protobuf.Reflection;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>
/// Keeps each message of a scope at its index while the scope is printed. Map fields and groups declare a message
/// where they stand, so the messages that precede it must be printed before the field.
/// </summary>
internal sealed class NestedOrder
{
    private readonly List<DescriptorProto> _messages;
    private readonly Dictionary<FieldDescriptorProto, DescriptorProto> _byField = [];
    private readonly HashSet<DescriptorProto> _implied = [];
    private int _next;

    /// <param name="explicitEntries">
    /// Map entries to keep as messages if another message follows. The Java client writes such text, and counts an
    /// entry in message indexes only in that form.
    /// </param>
    public NestedOrder(Declarations scope, HashSet<MessageOptions> explicitEntries)
    {
        _messages = scope.Messages;
        var lastDeclared = _messages.FindLastIndex(message => message.Options?.MapEntry != true);
        var byName = _messages.Index().ToDictionary(one => "." + Names.Qualify(scope.Scope, one.Item.Name));
        foreach (var field in scope.Fields.Concat(scope.Extensions))
        {
            var (index, message) = byName.GetValueOrDefault(field.TypeName);
            var isGroup = field.type == FieldType.TypeGroup;
            var isImplied = isGroup
                ? string.Equals(message?.Name, field.Name, StringComparison.OrdinalIgnoreCase)
                : message is not null && IsMap(field, message)
                    && !(index < lastDeclared && explicitEntries.Contains(message.Options));
            if (isImplied && _implied.Add(message!))
            {
                _byField.Add(field, message!);
            }
            else if (isGroup)
            {
                throw new SchemaException($"The group {field.Name} must be declared beside its message.");
            }
        }
    }

    /// <summary>The map entry or group body that a field declares.</summary>
    public DescriptorProto? ImpliedBy(FieldDescriptorProto field) => _byField.GetValueOrDefault(field);

    /// <summary>Takes the messages that must be printed before these adjacent fields.</summary>
    public List<DescriptorProto> TakeBefore(IEnumerable<FieldDescriptorProto> fields)
    {
        var result = new List<DescriptorProto>();
        for (var count = fields.Count(_byField.ContainsKey); count > 0; _next++)
        {
            if (_implied.Contains(_messages[_next]))
            {
                count--;
            }
            else
            {
                result.Add(_messages[_next]);
            }
        }

        return result;
    }

    public IEnumerable<DescriptorProto> Remaining() => _messages.Skip(_next);

    private static bool IsMap(FieldDescriptorProto field, DescriptorProto entry) =>
        entry.Options?.MapEntry == true
        && field is { label: FieldDescriptorProto.Label.LabelRepeated, Extendee: "" }
        && entry.Name == Names.ToMapEntryName(field.Name);
}

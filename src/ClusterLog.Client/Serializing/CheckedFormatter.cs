using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using MessagePack;
using MessagePack.Formatters;

namespace ClusterLog.Client.Serializing;

/// <summary>Refuses an object that MessagePack would not read back whole.</summary>
[RequiresUnreferencedCode(Serializers.NeedsReflection)]
internal sealed class CheckedFormatter<T>(IMessagePackFormatter<T> inner) : IMessagePackFormatter<T>
{
    // The library may leave these out, or their setter may change them.
    private readonly MemberInfo[] _readOnly = Array.FindAll(typeof(T).GetMembers(TypeMembers.Public), IsReadOnlyData);

    public void Serialize(ref MessagePackWriter writer, T value, MessagePackSerializerOptions options)
    {
        if (!typeof(T).IsValueType && value is not null)
        {
            TypeMembers.RequireNoAddedMembers(typeof(T), value);
        }

        if (_readOnly.Length > 0 && value is not null)
        {
            RequireRoundTrip(value);
        }

        inner.Serialize(ref writer, value, options);
    }

    public T Deserialize(ref MessagePackReader reader, MessagePackSerializerOptions options) =>
        inner.Deserialize(ref reader, options);

    private static bool IsReadOnlyData(MemberInfo member) => member switch
    {
        _ when TypeMembers.IsIgnored(member) || IsConstructorParameter(member.Name) => false,
        PropertyInfo { CanRead: true } one when TypeMembers.HasSetterWithLogic(one) => true,
        PropertyInfo one => one.GetSetMethod() is null && TypeMembers.FindBackingField(one) is not null,
        FieldInfo one => one.IsInitOnly,
        _ => false,
    };

    private static bool IsConstructorParameter(string name) => typeof(T).GetConstructors() is [var only]
        && only.GetParameters().Any(one => name.Equals(one.Name, StringComparison.OrdinalIgnoreCase));

    private static byte[] BytesOf(MemberInfo member, T owner)
    {
        var value = member is PropertyInfo property ? property.GetValue(owner) : ((FieldInfo)member).GetValue(owner);
        return MessagePackSerializer.Serialize(value?.GetType() ?? typeof(object), value, PlainTypeResolver.Unchecked);
    }

    private void RequireRoundTrip(T value)
    {
        var options = PlainTypeResolver.Unchecked;
        var copy = MessagePackSerializer.Deserialize<T>(MessagePackSerializer.Serialize(value, options), options);
        if (Array.Find(_readOnly, one => !BytesOf(one, value).SequenceEqual(BytesOf(one, copy))) is { } lost)
        {
            throw new NotSupportedException(
                $"{typeof(T).Name}.{lost.Name} would change. Give it a plain public setter, or [IgnoreMember].");
        }
    }
}

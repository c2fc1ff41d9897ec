namespace ClusterLog.Protocol.Serialization;

/// <summary>
/// Generates into a static partial class the codec of all types that derive from <paramref name="root"/>. Each of them
/// needs a <see cref="CommandAttribute"/>; a missing or duplicate kind is a compile error.
/// </summary>
/// <param name="root">The abstract record or interface that the commands share.</param>
/// <param name="description">What a command is called in error messages: "a metadata command".</param>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class CommandFamilyAttribute(Type root, string description) : Attribute
{
    public Type Root => root;

    public string Description => description;

    /// <summary>The initial size in bytes of the buffer that <c>Encode</c> allocates; 256 by default.</summary>
    public int Capacity { get; set; }
}

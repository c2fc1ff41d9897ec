namespace ClusterLog.Client;

/// <summary>
/// Gives a message class the type name that its records carry, so that the class can be renamed or moved. Without it,
/// the name is the class's full name. A handler of such a class gets only messages with one of its names.
/// </summary>
/// <param name="name">The name, such as <c>order.placed</c>: 1 to 255 characters, compared exactly.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, Inherited = false)]
public sealed class MessageTypeAttribute(string name) : Attribute
{
    /// <summary>The name that is written.</summary>
    public string Name => name;

    /// <summary>Earlier names, which handlers of this class also accept.</summary>
    public string[] OldNames { get; init; } = [];
}

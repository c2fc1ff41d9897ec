namespace ClusterLog.Kafka.Wire;

/// <summary>Marks a request record with its API key and the versions that are served.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class ApiAttribute(short key, short min, short max) : Attribute
{
    public short Key => key;

    public short Min => min;

    public short Max => max;

    /// <summary>The first version with compact lengths and tagged fields.</summary>
    public short Flexible { get; set; } = short.MaxValue;
}

/// <summary>The first version that has a field. Earlier ones read it as the default.</summary>
[AttributeUsage(AttributeTargets.Parameter)]
internal sealed class SinceAttribute(short version) : Attribute
{
    public short Version => version;

    /// <summary>If not set: null for a nullable field, otherwise zero or empty.</summary>
    public object? Default { get; set; }
}

/// <summary>The last version that has a field.</summary>
[AttributeUsage(AttributeTargets.Parameter)]
internal sealed class UntilAttribute(short version) : Attribute
{
    public short Version => version;
}

/// <summary>Makes a field a tagged one. Such fields come last, in the order of their tags.</summary>
[AttributeUsage(AttributeTargets.Parameter)]
internal sealed class TagAttribute(int tag) : Attribute
{
    public int Tag => tag;
}

/// <summary>Gives a codec to a record that is neither a request nor a response.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class KafkaMessageAttribute : Attribute;

/// <summary>Marks the class that gets the generated codecs.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class GeneratedCodecsAttribute : Attribute;

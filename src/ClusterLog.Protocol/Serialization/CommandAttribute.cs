namespace ClusterLog.Protocol.Serialization;

/// <summary>
/// Gives a member of a <see cref="CommandFamilyAttribute">family</see> its kind: it is encoded as
/// <c>[kind, field ...]</c>. Commands stay in logs permanently, so never reuse a kind and only append fields.
/// </summary>
/// <remarks>
/// The fields of a partial record follow the rules of <see cref="WireRecordAttribute"/>. A record with an irregular
/// layout declares <c>ReadFields</c>, <c>CountFields</c> and <c>WriteFields</c> itself. A kind without a record is a
/// method of the codec class with the signature of <c>ReadFields</c>, and is written by that class's <c>TryWrite</c>.
/// </remarks>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Method, AllowMultiple = true)]
internal sealed class CommandAttribute(int kind) : Attribute
{
    public int Kind => kind;

    /// <summary>For a record's second kind: the Boolean property that selects it, and that reading it sets.</summary>
    public string? When { get; set; }

    /// <summary>Rejects unknown trailing fields instead of skipping them.</summary>
    public bool Exact { get; set; }

    /// <summary>
    /// The initial buffer size in bytes of <c>Encode()</c>, which is generated if the command's interface declares it.
    /// The default is 24. A log entry keeps the whole buffer while it is in memory.
    /// </summary>
    public int Capacity { get; set; }

    /// <summary>The feature level from which the kind may be proposed.</summary>
    public int Level { get; set; }

    /// <summary>What needs <see cref="Level"/>, for the error message: "removing a broker".</summary>
    public string? Feature { get; set; }
}

namespace ClusterLog.Protocol.Patterns;

/// <summary>What a <see cref="RegexNode"/> stands for.</summary>
internal enum RegexKind
{
    /// <summary>A literal, an escape, a dot or a class. It consumes one character.</summary>
    Character,
    Anchor,
    Backreference,
    Loop,
    Group,
    AtomicGroup,
    Lookaround,

    /// <summary>A conditional or a balancing group. Both depend on what was captured.</summary>
    Conditional,
}

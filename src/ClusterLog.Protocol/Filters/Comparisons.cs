namespace ClusterLog.Protocol.Filters;

/// <summary>How one value may compare with another; an operator accepts one or two of them.</summary>
[Flags]
internal enum Comparisons
{
    None = 0,
    Less = 1,
    Equal = 2,
    Greater = 4,
}

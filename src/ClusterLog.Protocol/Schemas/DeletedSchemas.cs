namespace ClusterLog.Protocol.Schemas;

/// <summary>How a listing treats soft-deleted versions.</summary>
public enum DeletedSchemas : byte
{
    /// <summary>Leaves them out.</summary>
    Exclude = 0,

    /// <summary>Lists them with the others.</summary>
    Include = 1,

    /// <summary>Lists only them.</summary>
    Only = 2,
}

namespace ClusterLog.Storage.Wal;

/// <summary>Whether a record can be added to the block being built, or why not.</summary>
internal enum Fit
{
    Yes,
    NotInBlock,
    NotInFile,

    /// <summary>The disk has no room for a snapshot's file: tried again later, and all that waits behind it waits.</summary>
    NoRoom,
}

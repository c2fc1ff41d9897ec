namespace ClusterLog.Redis.Wire;

/// <summary>Why <see cref="CommandParser.Read"/> has stopped.</summary>
internal enum ParseResult
{
    /// <summary>The input ends inside a command, or before one.</summary>
    NeedsInput,

    /// <summary>The budget has no room for the next word. Read again later, or skip the command.</summary>
    NeedsMemory,

    /// <summary>A command is complete.</summary>
    Command,

    /// <summary>A command has ended that was too large, or was skipped. Its words are not available.</summary>
    Skipped,

    /// <summary>The input is not RESP. The connection cannot continue.</summary>
    Malformed,
}

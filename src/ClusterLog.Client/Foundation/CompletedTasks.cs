using System.Diagnostics;

namespace ClusterLog.Client.Foundation;

/// <summary>Reads results without <c>Task.Result</c>, which is banned because it can block.</summary>
internal static class CompletedTasks
{
    /// <summary>Gets the result of a task that has completed, or throws its exception.</summary>
    public static T GetCompletedResult<T>(this Task<T> task)
    {
        if (!task.IsCompleted)
        {
            throw new UnreachableException("The caller checks that the task has completed.");
        }

#pragma warning disable RS0030 // Reads the result of a task that has completed.
        return task.GetAwaiter().GetResult();
#pragma warning restore RS0030
    }
}

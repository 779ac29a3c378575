using System.Text;
using Swarm.Sdk.Authoring;

namespace Swarm.Sdk.Wire;

/// <summary>
/// Lets a user's downloads into one results folder take turns, so that the last leaves the files of one run. The lock
/// is in the user's state folder, because a file in the results folder could become a campaign's input.
/// </summary>
internal static class FolderTurn
{
    private const int SilentPolls = 500;

    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(20);

    /// <summary>Waits for the turn, which ends when the result is disposed or the process ends.</summary>
    /// <returns>Null if the state folder cannot be written.</returns>
    internal static async Task<IDisposable?> TakeAsync(
        string folder, Action<IEnumerable<string>> warn, TimeProvider time, CancellationToken cancellationToken)
    {
        Digest key = Digest.Of(Encoding.UTF8.GetBytes(RealPaths.Of(Path.GetFullPath(folder))));
        string root = AgentLocator.Default.StateRoot;
        for (int polls = 0; ; polls++)
        {
            try
            {
                DispatchRecord.CreatePrivate(root);
                return File.OpenHandle(
                    Path.Combine(root, $".turn-{key.Prefix:x}"), FileMode.OpenOrCreate, FileAccess.ReadWrite,
                    FileShare.None, FileOptions.DeleteOnClose);
            }
            catch (IOException taken) when (ResultRecord.IsLocked(taken))
            {
                warn(polls == SilentPolls ? [$"waiting for another command that saves results in '{folder}'"] : []);
                await Task.Delay(s_poll, time, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
            {
                return null;
            }
        }
    }
}

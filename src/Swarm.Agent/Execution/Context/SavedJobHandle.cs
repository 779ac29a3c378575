using System.Text.Json;
using System.Text.Json.Serialization;
using Swarm.Agent.Platform;
using Swarm.Core.Messages;

namespace Swarm.Agent.Execution.Context;

/// <summary>
/// The saved handle by which a restarted agent finds an attempt's external job. It is stored in the workspace and
/// deleted with it.
/// </summary>
/// <param name="Plugin">The plugin that started the job.</param>
/// <param name="Handle">The plugin's identifier of the job.</param>
/// <param name="Inputs">The digest of the upstream outputs. A job with different inputs cannot be resumed.</param>
internal sealed record SavedJobHandle(string Plugin, string Handle, string Inputs)
{
    private const string FileName = "job.json";

    /// <summary>Whether a workspace has a saved handle.</summary>
    internal static bool IsIn(string runFolder) => File.Exists(Path.Combine(runFolder, FileName));

    /// <summary>Saves a handle durably.</summary>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal static void Write(string runFolder, RunOrder order, string handle) =>
        new SavedJobHandle(order.Spec.Plugin, handle, InputsOf(order)).Write(runFolder);

    /// <summary>Marks the job of a failed attempt as not resumable, so that it will be canceled.</summary>
    /// <returns>The record; null if it is missing or unreadable.</returns>
    internal static SavedJobHandle? Invalidate(string runFolder)
    {
        if (Read(runFolder) is not { } run)
        {
            return null;
        }

        run = run with { Inputs = "" };
        try
        {
            run.Write(runFolder);
        }
        catch (Exception full) when (full is SwarmException or IOException)
        {
            // After a restart the job is then resumed, as if the agent had crashed.
        }

        return run;
    }

    /// <summary>Deletes the handle of a finished attempt, so that a kept workspace is not resumed.</summary>
    internal static void Delete(string runFolder)
    {
        try
        {
            File.Delete(Path.Combine(runFolder, FileName));
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            // The folder is gone, or the plugin will be queried about the job again.
        }
    }

    /// <summary>Reads a handle; null if it is missing or unreadable.</summary>
    internal static SavedJobHandle? Read(string runFolder)
    {
        try
        {
            return JsonSerializer.Deserialize(
                File.ReadAllBytes(Path.Combine(runFolder, FileName)), RunFolderJson.Default.SavedJobHandle);
        }
        catch (Exception unusable) when (unusable is IOException or JsonException)
        {
            return null;
        }
    }

    /// <summary>Whether an order has the same plugin and inputs.</summary>
    internal bool Matches(RunOrder order) => Plugin == order.Spec.Plugin && Inputs == InputsOf(order);

    private void Write(string runFolder) =>
        DurableFile.Replace(
            Path.Combine(runFolder, FileName), JsonSerializer.Serialize(this, RunFolderJson.Default.SavedJobHandle));

    // Other inputs are not compared; the workspace still holds them as they were staged.
    private static string InputsOf(RunOrder order) => Digest.Of(System.Text.Encoding.UTF8.GetBytes(string.Join(
        ';', order.Inputs.OrderBy(input => input.Key).Select(input => $"{input.Key}={input.Value.Manifest.Digest}"))))
        .ToString();
}

[JsonSerializable(typeof(SavedJobHandle))]
[JsonSerializable(typeof(string[]))]
internal sealed partial class RunFolderJson : JsonSerializerContext;

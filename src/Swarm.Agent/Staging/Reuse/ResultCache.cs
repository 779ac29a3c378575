using System.Text;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;

namespace Swarm.Agent.Staging.Reuse;

/// <summary>
/// Caches the outputs of repeatable activities, keyed by a digest of the owner, command, input contents, environment
/// and programs.
/// </summary>
internal sealed class ResultCache
{
    private static readonly TimeSpan s_maxAge = TimeSpan.FromDays(90);

    private readonly DiskContentStore _store;
    private readonly FileDigestCache _outside;
    private readonly ILogger _logger;

    internal ResultCache(DiskContentStore store, FileDigestCache outside, TimeProvider time, ILogger logger)
    {
        _store = store;
        _outside = outside;
        _logger = logger;
        RemoveOld(store.Folders, time);
    }

    /// <summary>Removes the entries that have expired.</summary>
    internal static void RemoveOld(AgentFolders folders, TimeProvider time)
    {
        foreach (FileInfo old in Directory.CreateDirectory(folders.Reuse).EnumerateFiles())
        {
            if (time.GetUtcNow().UtcDateTime - old.LastWriteTimeUtc > s_maxAge)
            {
                old.Delete();
            }
        }
    }

    /// <summary>Removes the entries that name a file with some content.</summary>
    internal static void RemoveEntriesOf(IReadOnlySet<Digest> content, AgentFolders folders)
    {
        foreach (string path in content.Count == 0 ? [] : Directory.GetFiles(folders.Reuse))
        {
            if (Digest.TryParse(Path.GetFileName(path), out _) && Read(path).Any(file => content.Contains(file.Digest)))
            {
                File.Delete(path);
            }
        }
    }

    /// <summary>The cache key of an attempt; null if its outputs are not reusable.</summary>
    internal async ValueTask<Digest?> KeyOfAsync(
        RunOrder order, IReadOnlyList<IReadOnlyList<PlannedFile>> inputs, CancellationToken cancellationToken)
    {
        // Another site keeps its own record of its users' repeatable results.
        ActivitySpec spec = order.Spec;
        if (!spec.IsRepeatable || order.Owner.Site is not null || spec.Outputs.Count + spec.OutputPatterns.Count == 0
            || spec.Outputs.Any(output => output is DataRef.Uri))
        {
            return null;
        }

        // An automatic request changes with the history, which must not make a result unusable.
        ActivitySpec declared =
            spec.Automatic == AutomaticLimits.None ? spec : order.Graph.Activities[order.Activity.Index];
        CallKey? call = CallKey.Of(spec);
        StringBuilder all = new("swarm reuse 1");
        void Add(string kind, IEnumerable<string> values) =>
            all.Append('\0').Append(kind).Append('\0').AppendJoin('\0', values);
        Add("plugin", [spec.Plugin, .. spec.Arguments]);
        Add("options", PairsOf(spec.Options));
        Add("variables", PairsOf((call is null ? spec : CallKey.RestOf(spec)).Environment));
        Add("outputs", spec.Outputs.Select(output => output.ToString()));
        Add("folders", [spec.WorkingDirectory?.ToString() ?? "", spec.OutputDirectory?.ToString() ?? ""]);
        Add("cores", [declared.Resources.ToString()]);
        Add("site", HostFingerprint.Of(spec));

        // Only when they are used, so that the keys of earlier releases stay valid.
        void AddIfAny(string kind, string[] values) => Array.ForEach(values, value => Add(kind, [value]));
        AddIfAny("owner", order.Owner.Name == CampaignOwner.Local.Name ? [] : [order.Owner.Name]);
        AddIfAny("optional", [.. spec.OptionalOutputs.Select(output => output.ToString())]);
        AddIfAny("pattern", [.. spec.OutputPatterns.Select(pattern => $"{pattern.IsOptional} {pattern.Glob}")]);
        AddIfAny("stdin", spec.StandardInput is { } input ? [input] : []);
        AddIfAny("stdout", spec.StandardOutput is { } result ? [result] : []);
        AddIfAny("stderr", spec.StandardError is { } error ? [error] : []);
        AddIfAny("fails on", [.. spec.FailurePatterns]);
        AddIfAny("call", call is null ? [] : [call.Values, call.Code]);
        foreach (PlannedFile file in InputDigests.Compared(spec, inputs).SelectMany(files => files))
        {
            Digest digest = file.Digest ?? (await _outside.DescribeAsync(file.LocalPath!, cancellationToken)).Digest;
            Add("input", [file.Target, digest.ToString(), file.IsDirectory ? "d" : file.Executable ? "x" : ""]);
        }

        return Digest.Of(Encoding.UTF8.GetBytes(all.ToString()));
    }

    /// <summary>The outputs that an attempt takes instead of running, pinned; null if it must run.</summary>
    internal IReadOnlyList<OutputFile>? FindFor(RunOrder order, Digest key, ContentPins.Scope pins)
    {
        if (order.Spec.IsForced || Find(key, pins) is not { } outputs)
        {
            return null;
        }

        Log.Reused(_logger, order.Spec.Name, order.Activity.Campaign.Text);
        return outputs;
    }

    /// <summary>The cached outputs, pinned; null on a miss or if a blob was evicted.</summary>
    private IReadOnlyList<OutputFile>? Find(Digest key, ContentPins.Scope pins)
    {
        string path = PathOf(key);
        if (!File.Exists(path))
        {
            return null;
        }

        IReadOnlyList<OutputFile> files = Read(path);
        foreach (OutputFile file in files)
        {
            pins.Pin(file.Digest);
        }

        if (files.Count > 0 && files.All(file => _store.SizeOf(file.Digest) is not null))
        {
            return files;
        }

        File.Delete(path);
        return null;
    }

    /// <summary>Caches an attempt's outputs.</summary>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal void Add(Digest key, IReadOnlyList<OutputFile> files)
    {
        string path = PathOf(key);
        string temporary = $"{path}.{Guid.NewGuid():N}";
        try
        {
            File.WriteAllBytes(temporary, OutputManifest.Encode(files));
            File.Move(temporary, path, overwrite: true);
        }
        catch (IOException failure)
        {
            File.Delete(temporary);
            throw DiskFailure.Of(failure, path);
        }
    }

    private static IReadOnlyList<OutputFile> Read(string path)
    {
        try
        {
            return OutputManifest.Decode(File.ReadAllBytes(path));
        }
        catch (Exception torn) when (torn is FormatException or IOException)
        {
            return [];
        }
    }

    private static IEnumerable<string> PairsOf(IReadOnlyDictionary<string, string> pairs) =>
        pairs.OrderBy(pair => pair.Key, StringComparer.Ordinal).SelectMany(pair => new[] { pair.Key, pair.Value });

    private string PathOf(Digest key) => Path.Combine(_store.Folders.Reuse, key.ToString());
}

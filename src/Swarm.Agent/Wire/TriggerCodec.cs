using Google.Protobuf;
using Swarm.Core.Messages;
using Swarm.Protocol;
using Raw = Swarm.Protocol.V1.PoolEntry.Types;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Wire;

/// <summary>Encodes and decodes the definitions of triggers and their log entries.</summary>
internal static class TriggerCodec
{
    /// <summary>Decodes and validates a definition.</summary>
    /// <param name="bytes">The definition.</param>
    /// <param name="readsSets">False in an entry that agents before protocol 17 read too, and skip that field.</param>
    /// <exception cref="FormatException">It is malformed, or its terms do not suit its template.</exception>
    /// <exception cref="SwarmException">Its template is invalid or too large.</exception>
    internal static (TriggerDefinition Definition, CampaignGraph Template) Decode(
        ReadOnlyMemory<byte> bytes, bool readsSets = true)
    {
        Digest digest = TriggerBytes.DigestOf(bytes.Span);
        V1.TriggerDefinition wire = WireParser.Parse(V1.TriggerDefinition.Parser, bytes.Span);
        TriggerTerms terms = Read(WireCheck.Required(wire.Terms, "the terms of a trigger"));
        if (readsSets && wire.Terms.Sets is { } sets)
        {
            terms = terms with { Sets = new DataSetTerms(sets.Marker, sets.Suffixes, sets.IncompleteMicros) };
        }

        CampaignGraph template = CampaignCodec.Decode(wire.Campaign.Memory);
        return (terms.Validate() ?? TriggerTemplate.Validate(template, terms)) is { } problem
            ? throw new FormatException(problem)
            : (new(terms, digest, bytes) { CampaignName = template.Name, Files = template.Files }, template);
    }

    internal static V1.TriggerTerms Write(TriggerTerms terms) => new()
    {
        Name = terms.Name,
        ExpiresMicros = terms.ExpiresMicros,
        Concurrency = terms.Concurrency,
        ExemptsWaiting = terms.ExemptsWaiting,
        RateCount = terms.RateCount,
        RateMicros = terms.RateMicros,
        Folder = terms.Folder?.ToString() ?? "",
        Pattern = terms.Pattern,
        BatchSize = terms.BatchSize,
        BatchWaitMicros = terms.BatchWaitMicros,
        SettleMicros = terms.SettleMicros,
        UnseenSettleMicros = terms.UnseenSettleMicros,
        TakesExisting = terms.TakesExisting,
        Cron = terms.Cron,
        TimeZone = terms.TimeZone,
        Sets = terms.Sets is { } sets
            ? new() { Marker = sets.Marker, Suffixes = sets.Suffixes, IncompleteMicros = sets.IncompleteMicros } : null,
    };

    internal static Raw.TriggerAdded Write(LogEntry.TriggerAdded added) => new()
    {
        Definition = UnsafeByteOperations.UnsafeWrap(added.Trigger.Bytes),
        Owner = OwnerCodec.Write(added.Owner),
        Asker = OwnerCodec.Write(added.Requester),
    };

    internal static LogEntry.TriggerAdded Read(Raw.TriggerAdded wire, bool hasSets)
    {
        TriggerDefinition definition = Decode(wire.Definition.Memory, hasSets).Definition;
        return hasSets && definition.Terms.Sets is null
            ? throw new FormatException("a trigger for data sets does not define them")
            : new(definition, OwnerCodec.Read(wire.Owner)) { Requester = OwnerCodec.Read(wire.Asker) };
    }

    internal static Raw.TriggerAdded Write(LogEntry.TriggerUpdated updated) =>
        Write(new LogEntry.TriggerAdded(updated.Trigger, updated.Owner) { Requester = updated.Requester });

    internal static LogEntry.TriggerUpdated ReadUpdate(Raw.TriggerAdded wire) =>
        new(Decode(wire.Definition.Memory).Definition, OwnerCodec.Read(wire.Owner))
        {
            Requester = OwnerCodec.Read(wire.Asker),
        };

    internal static Raw.TriggerOrdered Write(LogEntry.TriggerRequested requested) => new()
    {
        Name = requested.Name,
        Order = (V1.TriggerOrder)requested.Action,
        Asker = OwnerCodec.Write(requested.Requester),
    };

    internal static LogEntry.TriggerRequested Read(Raw.TriggerOrdered wire) =>
        new(wire.Name, Read(wire.Order)) { Requester = OwnerCodec.Read(wire.Asker) };

    internal static TriggerAction Read(V1.TriggerOrder wire) => Enum.IsDefined((TriggerAction)wire)
        ? (TriggerAction)wire : throw new FormatException($"{(int)wire} is not a request for a trigger");

    /// <summary>Encodes a submission that has a firing. Its graph is derived again when it is read.</summary>
    internal static Raw.TriggerFired Write(LogEntry.CampaignSubmitted fired) => new()
    {
        Definition = UnsafeByteOperations.UnsafeWrap(fired.Firing!.Trigger.Bytes),
        Owner = OwnerCodec.Write(fired.Owner),
        AddedMicros = fired.Firing.AddedMicros,
        Number = fired.Firing.Number,
        Nonce = fired.Firing.Nonce,
        DueMicros = fired.Firing.DueMicros,
        Files =
        {
            fired.Firing.Files.Select(file => new Raw.TriggerFired.Types.File
            {
                Path = file.Path,
                ChangedNanos = file.ChangedNanos,
                Mark = file.Mark,
                Version = file.Version is { } version ? ModelCodec.Encode(version) : null,
                MarkerMark = file.MarkerMark,
            }),
        },
    };

    internal static LogEntry.CampaignSubmitted Read(Raw.TriggerFired wire, bool hasVersions = false)
    {
        if (hasVersions && wire.Files.Count == 0)
        {
            throw new FormatException("a firing with versions has no files");
        }

        (TriggerDefinition definition, CampaignGraph template) = Decode(wire.Definition.Memory, hasVersions);
        long number = WireCheck.NonNegative(wire.Number, "a firing's number");
        TriggerFiring firing = new(definition, Time(wire.AddedMicros), number, wire.Nonce)
        {
            DueMicros = Time(wire.DueMicros),
            Files = [.. wire.Files.Select(file => Read(file, hasVersions))],
        };
        return new LogEntry.CampaignSubmitted(TriggerTemplate.Instantiate(template, firing), definition.Digest)
        {
            Owner = OwnerCodec.Read(wire.Owner),
            Firing = firing,
        };
    }

    private static TriggerFile Read(Raw.TriggerFired.Types.File wire, bool hasVersion) =>
        new(wire.Path, wire.ChangedNanos, wire.Mark)
        {
            Version = hasVersion ? ModelCodec.Decode(WireCheck.Required(wire.Version, "a file's version")) : null,
            MarkerMark = hasVersion ? wire.MarkerMark : 0,
        };

    private static long Time(long micros) => micros is >= 0 and <= TriggerTerms.MaxMicros
        ? micros : throw new FormatException($"a firing's time is {micros}");

    private static TriggerTerms Read(V1.TriggerTerms wire) =>
        new(wire.Name, wire.ExpiresMicros, wire.Concurrency, wire.RateCount, wire.RateMicros)
        {
            ExemptsWaiting = wire.ExemptsWaiting,
            Folder = wire.Folder.Length == 0 ? null
                : DataRef.Parse(wire.Folder) as DataRef.At ?? throw new FormatException(
                    $"'{Printable.Of(DataRef.Redact(wire.Folder))}' is not a folder at an agent: write AGENT://path"),
            Pattern = wire.Pattern,
            BatchSize = wire.BatchSize,
            BatchWaitMicros = wire.BatchWaitMicros,
            SettleMicros = wire.SettleMicros,
            UnseenSettleMicros = wire.UnseenSettleMicros,
            TakesExisting = wire.TakesExisting,
            Cron = wire.Cron,
            TimeZone = wire.TimeZone,
        };
}

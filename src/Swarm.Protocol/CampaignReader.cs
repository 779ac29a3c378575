using Google.Protobuf;
using Google.Protobuf.Collections;
using Swarm.Model;

namespace Swarm.Protocol;

/// <summary>
/// Decodes a serialized campaign one field at a time, so that each protobuf message can be freed once it is converted,
/// and collects the problems.
/// </summary>
internal sealed class CampaignReader
{
    private const int MaxProblems = 1000;
    private const string UnreadableId = "unreadable";

    private static readonly uint s_id = Tag(V1.Campaign.IdFieldNumber);
    private static readonly uint s_name = Tag(V1.Campaign.NameFieldNumber);
    private static readonly uint s_activity = Tag(V1.Campaign.ActivitiesFieldNumber);
    private static readonly uint s_file = Tag(V1.Campaign.FilesFieldNumber);
    private static readonly uint s_continues = Tag(V1.Campaign.ContinuesFieldNumber);
    private static readonly uint s_resume = Tag(V1.Campaign.ResumeFromFieldNumber);
    private static readonly uint s_kept = Tag(V1.Campaign.KeptAtSiteFieldNumber);
    private static readonly uint s_launch = Tag(V1.Campaign.LaunchFieldNumber);
    private static readonly uint s_stays =
        WireFormat.MakeTag(V1.Campaign.StaysAtSiteFieldNumber, WireFormat.WireType.Varint);
    private static readonly uint s_keepsResults =
        WireFormat.MakeTag(V1.Campaign.KeepsResultsFieldNumber, WireFormat.WireType.Varint);
    private static readonly uint s_open = WireFormat.MakeTag(V1.Campaign.OpenFieldNumber, WireFormat.WireType.Varint);
    private static readonly uint s_stop =
        WireFormat.MakeTag(V1.Campaign.StopAfterFailuresFieldNumber, WireFormat.WireType.Varint);
    private static readonly uint s_metadata = Tag(V1.Campaign.MetadataFieldNumber);
    private static readonly uint s_inputMetadata = Tag(V1.Campaign.InputMetadataFieldNumber);
    private static readonly MapField<string, string>.Codec s_pairs =
        new(FieldCodec.ForString(Tag(1), ""), FieldCodec.ForString(Tag(2), ""), s_metadata);

    private static readonly uint s_priority =
        WireFormat.MakeTag(V1.Campaign.PriorityFieldNumber, WireFormat.WireType.Varint);

    private readonly List<CampaignProblem> _problems = [];
    private readonly List<ActivitySpec> _activities = [];
    private readonly List<CarriedFile> _files = [];
    private readonly MapField<string, string> _metadata = [];
    private readonly List<FileMetadata> _inputMetadata = [];
    private readonly List<DataRef> _kept = [];
    private readonly ActivityReader _reader;
    private string _id = "";
    private string _name = "";
    private CampaignSettings _settings = CampaignSettings.Default;
    private int _unlisted;

    internal CampaignReader() => _reader = new ActivityReader(_problems);

    /// <summary>Reads to the end, or until there are too many problems.</summary>
    /// <exception cref="InvalidProtocolBufferException">The bytes are malformed.</exception>
    internal void Read(CodedInputStream input)
    {
        for (uint tag = input.ReadTag(); tag != 0 && _problems.Count < MaxProblems; tag = input.ReadTag())
        {
            if (tag == s_activity)
            {
                CampaignLimits.RequireActivities(_activities.Count + 1);
                V1.Activity activity = new();
                input.ReadMessage(activity);
                _activities.Add(_reader.Read(activity));
            }
            else if (tag == s_file)
            {
                V1.CarriedFile file = new();
                input.ReadMessage(file);
                AddFile(file);
            }
            else if (tag == s_metadata)
            {
                _metadata.AddEntriesFrom(input, s_pairs);
                _settings = _settings with { Metadata = _metadata };
            }
            else if (tag == s_inputMetadata)
            {
                V1.FileMetadata file = new();
                input.ReadMessage(file);
                _inputMetadata.Add(_reader.Read(file));
                _settings = _settings with { InputMetadata = _inputMetadata };
            }
            else if (tag == s_launch)
            {
                V1.LaunchRecord launch = new();
                input.ReadMessage(launch);
                _settings = _settings with { Launch = LaunchCodec.Decode(launch) };
            }
            else
            {
                ReadScalar(input, tag);
            }
        }
    }

    /// <summary>Validates what was read and builds the DAG.</summary>
    /// <exception cref="CampaignInvalidException">The campaign is invalid; all problems are listed.</exception>
    internal CampaignGraph Check()
    {
        if (!CampaignId.TryParse(_id, out CampaignId id))
        {
            id = CampaignId.Parse(UnreadableId);
            Add($"'{Printable.Of(_id)}' is not a valid campaign id", "use 1 to 64 of a-z, 0-9, '-' and '_'");
        }

        CampaignGraph? graph = _problems.Count < MaxProblems ? TryCreate(id) : null;
        return graph is not null && _problems.Count == 0
            ? graph
            : throw new CampaignInvalidException(_problems, _unlisted);
    }

    private CampaignGraph? TryCreate(CampaignId id)
    {
        try
        {
            return CampaignGraph.Create(id, _name, _activities, _files, _settings);
        }
        catch (CampaignInvalidException more)
        {
            _problems.AddRange(more.Problems);
            _unlisted = more.Unlisted;
            return null;
        }
    }

    private static uint Tag(int field) => WireFormat.MakeTag(field, WireFormat.WireType.LengthDelimited);

    private void ReadScalar(CodedInputStream input, uint tag)
    {
        if (tag == s_id)
        {
            _id = input.ReadString();
        }
        else if (tag == s_name)
        {
            _name = input.ReadString();
        }
        else if (tag == s_priority)
        {
            _settings = _settings with { Priority = input.ReadSInt32() };
        }
        else if (tag == s_stays)
        {
            _settings = _settings with { StaysAtSite = input.ReadBool() || _settings.StaysAtSite };
        }
        else if (tag == s_keepsResults)
        {
            _settings = _settings with { KeepsResults = input.ReadBool() };
        }
        else if (tag == s_continues)
        {
            _settings = _settings with { Continues = ReadEarlier(input.ReadString()) };
        }
        else if (tag == s_open)
        {
            _settings = _settings with { IsOpen = input.ReadBool() };
        }
        else if (tag == s_stop)
        {
            _settings = _settings with { StopAfterFailures = input.ReadInt32() };
        }
        else if (tag == s_kept)
        {
            ReadKept(input.ReadString());
        }
        else if (tag == s_resume)
        {
            _settings = _settings with { ResumeFrom = ReadEarlier(input.ReadString()) ?? _settings.ResumeFrom };
        }
        else
        {
            input.SkipLastField();
        }
    }

    // An older agent skips the field, so a bad value must not make the campaign invalid. It keeps everything instead.
    private void ReadKept(string text)
    {
        try
        {
            _kept.Add(DataRef.Parse(text));
            _settings = _settings with { KeptAtSite = _kept };
        }
        catch (FormatException)
        {
            _settings = _settings with { StaysAtSite = true };
        }
    }

    private CampaignId? ReadEarlier(string text)
    {
        if (CampaignId.TryParse(text, out CampaignId earlier))
        {
            return earlier;
        }

        if (text.Length > 0)
        {
            Add($"it resumes '{Printable.Of(text)}', which is not a campaign id",
                "'swarm campaign list' shows the ids");
        }

        return null;
    }

    private void AddFile(V1.CarriedFile file)
    {
        try
        {
            _files.Add(ModelCodec.Decode(file) with { Source = file.Source });
        }
        catch (FormatException bad)
        {
            Add($"a bundled file is invalid: {bad.Message}", "dispatch the campaign again");
        }
    }

    private void Add(string what, string remedy) => _problems.Add(new CampaignProblem(null, what, remedy));
}

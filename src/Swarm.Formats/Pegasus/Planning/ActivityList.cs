using System.Text;
using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>The activities of an import, with unique names and the positions that they come from.</summary>
/// <param name="maxNameLength">The length to which names are shortened.</param>
internal sealed class ActivityList(int maxNameLength = ActivityList.MaxNameLength)
{
    /// <summary>The longest name. It leaves room for the names of generated activities, which begin with it.</summary>
    internal const int MaxNameLength = 96;

    private readonly Dictionary<string, Position> _positions = [];

    internal int MaxLength => maxNameLength;

    internal List<ActivitySpec> Specs { get; } = [];

    /// <summary>Whether more names are taken than a campaign can have activities.</summary>
    internal bool IsFull => _positions.Count > CampaignGraph.MaxActivities;

    /// <summary>A valid name that is as close to this one as possible.</summary>
    internal static string Fit(string wanted, int maxLength = MaxNameLength) =>
        wanted.Length <= maxLength && Names.ProblemOf(wanted) is null ? wanted : Distinguish(wanted, 0, maxLength);

    /// <summary>Takes a name for an activity that is added later.</summary>
    internal string Reserve(string wanted, Position at)
    {
        string name = Fit(wanted, maxNameLength);
        for (int i = _positions.Count; !_positions.TryAdd(name, at); i++)
        {
            name = Distinguish(wanted, i, maxNameLength);
        }

        return name;
    }

    /// <summary>Keeps a name from being taken.</summary>
    internal void Exclude(string name, Position at) => _positions.TryAdd(name, at);

    /// <summary>The position that an activity comes from; null for an unknown name.</summary>
    internal Position? PositionOf(string? name) =>
        name is not null && _positions.TryGetValue(name, out Position at) ? at : null;

    private static string Distinguish(string wanted, int number, int maxLength)
    {
        string hash = Digest.Of(Encoding.UTF8.GetBytes($"{number} {wanted}")).Short;
        return string.Concat(wanted.Take(maxLength - hash.Length - 1)
            .Select(c => char.IsControl(c) || char.IsSurrogate(c) || c is '/' or '\\' ? '_' : c)) + "-" + hash;
    }
}

namespace Swarm.EndToEndTests.Histories;

/// <summary>All features.</summary>
internal static class Features
{
    internal static IReadOnlyList<Feature> All { get; } =
    [
        .. ShapeFeatures.All, .. SettingFeatures.All, .. ChangeFeatures.All, .. RerunFeatures.All,
        .. ProgramFeatures.All,
    ];

    internal static Feature Named(string name) => All.FirstOrDefault(feature => feature.Name == name)
        ?? throw new FormatException(
            $"There is no feature '{name}'. Use one of: {string.Join(", ", All.Select(feature => feature.Name))}");
}

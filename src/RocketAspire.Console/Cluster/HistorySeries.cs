namespace RocketAspire.Console.Cluster;

/// <summary>
/// One series in three resolutions. A slot holds the mean of its measurements, or NaN without any. Not thread-safe.
/// </summary>
internal sealed class HistorySeries
{
    private readonly Tier[] _tiers = [.. RateHistory.Tiers.Select(static tier => new Tier(tier.Step, tier.Slots))];

    public DateTimeOffset LastAt { get; private set; }

    /// <summary>The last measurement; 0 for a series that was only loaded.</summary>
    public double Last { get; private set; }

    public void Add(DateTimeOffset at, double value)
    {
        // A clock that was set back must not overwrite recorded slots.
        if (at < LastAt) return;
        (LastAt, Last) = (at, value);
        foreach (var tier in _tiers) tier.Add(at, value);
    }

    public IReadOnlyList<RatePoint> Points(HistorySpan span) => _tiers[(int)span].Points();

    public double Peak(HistorySpan span) => _tiers[(int)span].Peak;

    /// <summary>Writes all resolutions except the finest, which covers only half an hour.</summary>
    public void Write(BinaryWriter writer)
    {
        writer.Write(LastAt.ToUnixTimeMilliseconds());
        foreach (var tier in _tiers.Skip(1)) tier.Write(writer);
    }

    public static HistorySeries Read(BinaryReader reader)
    {
        var last = reader.ReadInt64();
        if (last is < 0 or > 253_402_300_799_999) throw new InvalidDataException($"time {last}");
        var series = new HistorySeries { LastAt = DateTimeOffset.FromUnixTimeMilliseconds(last) };
        foreach (var tier in series._tiers.Skip(1)) tier.Read(reader);
        return series;
    }

    private sealed class Tier(TimeSpan step, int slots)
    {
        // Allocated with the first value to save memory.
        private float[] _values = [];
        private long _slot = -1;
        private double _sum;
        private int _count;

        /// <summary>The maximum ignores empty slots.</summary>
        public double Peak => _values.Length == 0 ? 0 : _values.Max();

        public void Add(DateTimeOffset at, double value)
        {
            var slot = at.UtcTicks / step.Ticks;
            if (_values.Length == 0) Reset();
            if (slot != _slot)
            {
                Skip(slot);
                (_slot, _sum, _count) = (slot, 0, 0);
            }

            _sum += value;
            _count++;
            _values[slot % slots] = (float)(_sum / _count);
        }

        public List<RatePoint> Points()
        {
            var points = new List<RatePoint>();
            if (_values.Length == 0) return points;
            for (var slot = Math.Max(0, _slot - slots + 1); slot <= _slot; slot++)
            {
                if (_values[slot % slots] is var value && !float.IsNaN(value))
                    points.Add(new RatePoint(new DateTimeOffset(slot * step.Ticks, TimeSpan.Zero), value));
            }
            return points;
        }

        public void Write(BinaryWriter writer)
        {
            writer.Write(_values.Length == 0 ? -1 : _slot);
            if (_values.Length == 0) return;
            for (var slot = _slot - slots + 1; slot <= _slot; slot++)
                writer.Write(slot < 0 ? Short(float.NaN) : Short(_values[slot % slots]));
        }

        public void Read(BinaryReader reader)
        {
            var slot = reader.ReadInt64();
            if (slot == -1) return;
            if (slot < slots || slot > DateTimeOffset.MaxValue.Ticks / step.Ticks) throw new InvalidDataException($"slot {slot}");
            Reset();
            _slot = slot;
            for (var at = slot - slots + 1; at <= slot; at++)
                _values[at % slots] = BitConverter.UInt32BitsToSingle((uint)reader.ReadUInt16() << 16);
            // The number of measurements in the last slot is not stored, so its mean counts as one.
            if (_values[slot % slots] is var value && float.IsFinite(value)) (_sum, _count) = (value, 1);
        }

        /// <summary>The upper half of a float (bfloat16), with an error below 0.5 %.</summary>
        private static ushort Short(float value) =>
            float.IsNaN(value) ? (ushort)0x7FC0 : (ushort)((BitConverter.SingleToUInt32Bits(value) + 0x8000) >> 16);

        private void Reset()
        {
            _values = new float[slots];
            Array.Fill(_values, float.NaN);
        }

        private void Skip(long slot)
        {
            if (_slot < 0 || slot - _slot >= slots) Array.Fill(_values, float.NaN);
            else
                for (var between = _slot + 1; between < slot; between++) _values[between % slots] = float.NaN;
        }
    }
}
